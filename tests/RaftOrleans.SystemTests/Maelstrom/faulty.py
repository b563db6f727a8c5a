"""A node for Maelstrom's protocol that answers init and then does what its argument says. Its first line on standard error is its process."""
import json
import os
import sys
import time

FAULT = sys.argv[1]
print(os.getpid(), file=sys.stderr, flush=True)


def send(source, dest, **body):
    print(json.dumps({"src": source, "dest": dest, "body": body}), flush=True)


if FAULT == "never-ready":
    time.sleep(600)
for line in sys.stdin:
    message = json.loads(line)
    me, sender, request = message["dest"], message["src"], message["body"]
    if request["type"] == "init":
        send(me, sender, type="init_ok", in_reply_to=request["msg_id"])
    elif FAULT == "dies":
        sys.exit("the index is out of range")
    elif FAULT == "prints":
        print("got a request " + 1000 * "!", flush=True)
    elif FAULT == "writes-no-line":
        while True:
            sys.stdout.write(100_000 * "x")
    elif FAULT == "floods":
        while True:
            sys.stdout.write(1000 * (json.dumps({"src": me, "dest": me, "body": {}}) + "\n"))
    elif FAULT == "loses-its-way":
        send(me, "n9")
    elif FAULT == "misunderstands":
        send(me, sender, type="done", in_reply_to=request["msg_id"])
    elif FAULT == "quotes-its-code":
        send(me, sender, type="error", code="11", in_reply_to=request["msg_id"])
    elif FAULT == "hangs":
        time.sleep(600)
