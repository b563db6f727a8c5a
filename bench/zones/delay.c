// delay <tunnel> <round trip, ms> <sync, ms> <command...>
// Runs a command. Meanwhile it returns each packet of the tunnel after half the round trip, and holds each sync of the command's processes.
// Many kernels of virtual machines lack netem and dm-delay, which would do the same.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <math.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <net/if.h>
#include <linux/filter.h>
#include <linux/if_tun.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/queue.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>

// A packet, or the answer that lets a sync continue. All items of a queue have the same delay, so the first is due first.
struct item {
    STAILQ_ENTRY(item) link;
    double due;
    size_t length;
    char content[];
};
STAILQ_HEAD(queue, item);

static int tunnel, syncs;

static int require(long result, const char *what) {
    if (result < 0) err(2, "%s", what);
    return result;
}

static double seconds(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static void enqueue(struct queue *queue, double delay, const void *content, size_t length) {
    struct item *item = malloc(sizeof(struct item) + length);
    if (!item) err(2, "queue");
    item->due = seconds() + delay;
    item->length = length;
    memcpy(item->content, content, length);
    STAILQ_INSERT_TAIL(queue, item, link);
}

// Returns when the next item is due.
static double deliver_due(struct queue *queue, void deliver(struct item *)) {
    for (struct item *item; (item = STAILQ_FIRST(queue)); free(item)) {
        if (item->due > seconds()) return item->due;
        STAILQ_REMOVE_HEAD(queue, link);
        deliver(item);
    }
    return INFINITY;
}

static void return_packet(struct item *packet) { require(write(tunnel, packet->content, packet->length), "tunnel"); }

// This fails harmlessly if a signal has interrupted the sync.
static void continue_sync(struct item *answer) { ioctl(syncs, SECCOMP_IOCTL_NOTIF_SEND, answer->content); }

static void open_tunnel(const char *name) {
    struct ifreq device = { .ifr_flags = IFF_TUN | IFF_NO_PI };
    strncpy(device.ifr_name, name, IFNAMSIZ - 1);
    tunnel = require(open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC), "/dev/net/tun");
    require(ioctl(tunnel, TUNSETIFF, &device), name);
}

// All descendants inherit the filter, whichever runtime or user they have.
static void intercept_syncs(void) {
    struct sock_filter steps[] = {
        { .code = BPF_LD | BPF_W | BPF_ABS, .k = offsetof(struct seccomp_data, nr) },
        { .code = BPF_JMP | BPF_JEQ, .k = SYS_fdatasync, .jt = 1 },
        { .code = BPF_JMP | BPF_JEQ, .k = SYS_fsync, .jf = 1 },
        { .code = BPF_RET, .k = SECCOMP_RET_USER_NOTIF },
        { .code = BPF_RET, .k = SECCOMP_RET_ALLOW },
    };
    struct sock_fprog filter = { sizeof steps / sizeof *steps, steps };
    syncs = require(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter), "seccomp");
}

static void delay_until_exit(int process, double packet_delay, double sync_delay) {
    struct queue packets = STAILQ_HEAD_INITIALIZER(packets), answers = STAILQ_HEAD_INITIALIZER(answers);
    enum { PACKET, SYNC, EXIT, SOURCES };
    struct pollfd ready[SOURCES] = { { tunnel, POLLIN }, { syncs, POLLIN }, { process, POLLIN } };
    while (!ready[EXIT].revents) {
        char packet[1 << 16];
        for (ssize_t length; ready[PACKET].revents && (length = read(tunnel, packet, sizeof packet)) > 0;)
            enqueue(&packets, packet_delay, packet, length);

        struct seccomp_notif sync = {};
        if (ready[SYNC].revents && ioctl(syncs, SECCOMP_IOCTL_NOTIF_RECV, &sync) == 0) {
            struct seccomp_notif_resp answer = { .id = sync.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE };
            enqueue(&answers, sync_delay, &answer, sizeof answer);
        }

        double next_packet = deliver_due(&packets, return_packet), next_sync = deliver_due(&answers, continue_sync);
        double pause = MIN(next_packet, next_sync) - seconds();
        struct timespec timeout = { .tv_nsec = MAX(0, MIN(pause, 0.5)) * 1e9 };
        require(ppoll(ready, SOURCES, &timeout, NULL), "poll");
    }
}

int main(int argc, char **argv) {
    if (argc < 5) errx(2, "usage: delay <tunnel> <round trip, ms> <sync, ms> <command...>");
    open_tunnel(argv[1]);
    intercept_syncs();
    pid_t command = require(fork(), "fork");
    if (command == 0) {
        prctl(PR_SET_PDEATHSIG, SIGTERM);
        require(execvp(argv[4], argv + 4), argv[4]);
    }

    // After Ctrl+C, the command still needs its network and disk to stop.
    signal(SIGINT, SIG_IGN);

    // A busy machine must not lengthen the delays.
    require(setpriority(PRIO_PROCESS, 0, PRIO_MIN), "priority");
    prctl(PR_SET_TIMERSLACK, 1);
    delay_until_exit(require(syscall(SYS_pidfd_open, command, 0), "pidfd"), atof(argv[2]) / 2e3, atof(argv[3]) / 1e3);

    siginfo_t end;
    require(waitid(P_PID, command, &end, WEXITED), "wait");
    return end.si_code == CLD_EXITED ? end.si_status : 128 + end.si_status;
}
