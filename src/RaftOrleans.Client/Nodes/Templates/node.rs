// A starting point for a Raft node. It answers every input correctly, but it elects nobody.
//
// Begin with the elections, until this test passes:
//     rustc -O node.rs
//     raft course mit-6.5840 --only TestInitialElection3A --node ./node
// Then search for violations:
//     raft fuzz --node ./node
//
// Each line of standard input is an input, and gets one line of standard output. Write notes with eprintln!.
// Take time and random numbers only from the inputs, as here. Use no threads, and do not iterate over a HashMap: its order is random.
// Then every run repeats.
#![allow(dead_code, unused_variables)] // Delete this line when the node uses everything.

use json::{object, Json};
use std::io::{BufRead, Write};

const MIN_ELECTION_TIMEOUT: f64 = 150.0; // milliseconds, as all times
const MAX_ELECTION_TIMEOUT: f64 = 300.0;

struct Node {
    id: String,         // such as "n1"
    nodes: Vec<String>, // the names of all nodes
    random: u64,
    role: &'static str,
    leader: Option<String>,
    commit: usize,

    // What must survive a crash. An entry is {"term": 1, "command": request}.
    term: u64,
    vote: Option<String>,
    log: Vec<Json>,

    now: f64,
    wake: f64,
    sent: Vec<Json>,
    answers: Vec<Json>,
    is_changed: bool,
}

impl Node {
    /// The node starts, for the first time or after a crash. It may know nothing but this.
    fn start(input: &Json) -> Node {
        let disk = input.get("disk"); // what was stored last, or null
        let mut node = Node {
            id: input.get("id").text().unwrap(),
            nodes: input.get("nodes").list().iter().filter_map(Json::text).collect(),
            random: input.get("seed").number() as u64,
            role: "follower",
            leader: None,
            commit: 0,
            term: disk.get("term").number() as u64,
            vote: disk.get("vote").text(),
            log: disk.get("log").list().to_vec(),
            now: input.get("now").number(),
            wake: 0.0,
            sent: vec![],
            answers: vec![],
            is_changed: false,
        };
        node.set_timer();
        node
    }

    fn on_timer(&mut self) {
        // No leader was heard of for a while. Become a candidate here: a new term, a vote for yourself, and self.tell for each other node.
        // A leader sends its entries here, or a heartbeat.
        self.set_timer();
    }

    fn on_message(&mut self, sender: String, body: &Json) {
        // Another node has sent this body with self.tell. Answer requests for votes and entries here, and count the answers to yours.
    }

    fn on_request(&mut self, request: &Json) {
        // A client wants to "read" or "write" (op) a key; a write has a value.
        // A leader puts writes into its log here, and answers "ok" when they are committed.
        // The answer to a read also has the value, or Json::Null for a key that does not exist.
        self.answer(request.get("id"), "fail", Json::Null); // this was not done, and never will be
    }

    /// A number from 0 to 1, which the seed decides.
    fn next_random(&mut self) -> f64 {
        self.random = self.random.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
        (self.random >> 11) as f64 / (1u64 << 53) as f64
    }

    fn set_timer(&mut self) {
        self.wake = self.now + MIN_ELECTION_TIMEOUT + self.next_random() * (MAX_ELECTION_TIMEOUT - MIN_ELECTION_TIMEOUT);
    }

    /// Call it whenever term, vote or log have changed. Nothing that follows from this input leaves before the disk has them.
    fn store(&mut self) {
        self.is_changed = true;
    }

    /// Sends any JSON to another node. Its "type" names the message in pictures.
    fn tell(&mut self, node: &str, body: Json) {
        self.sent.push(object([("to", node.into()), ("body", body)]));
    }

    /// The outcome is "ok"; "fail" if it was not done and never will be; "unknown" otherwise.
    fn answer(&mut self, request: &Json, outcome: &str, value: Json) {
        let leader = self.leader.clone().into();
        self.answers.push(object([("id", request.clone()), ("outcome", outcome.into()), ("value", value), ("leader", leader)]));
    }

    fn handle(&mut self, input: &Json) -> Json {
        self.now = input.get("now").number();
        self.is_changed = false;
        match input.get("event").text().as_deref() {
            Some("timer") => self.on_timer(),
            Some("message") => self.on_message(input.get("from").text().unwrap(), input.get("body")),
            Some("request") => self.on_request(input),
            _ => {}
        }
        let log = Json::List(self.log.clone());
        let mut output = vec![
            ("send", Json::List(std::mem::take(&mut self.sent))),
            ("reply", Json::List(std::mem::take(&mut self.answers))),
            ("wake", self.wake.into()),
            // What it tells of itself is checked after every event.
            ("role", self.role.into()),
            ("term", (self.term as f64).into()),
            ("vote", self.vote.clone().into()),
            ("leader", self.leader.clone().into()),
            ("log", object([("from", 1.0.into()), ("entries", log.clone())])),
            ("commit", (self.commit as f64).into()),
        ];
        if self.is_changed {
            output.push(("persist", object([("term", (self.term as f64).into()), ("vote", self.vote.clone().into()), ("log", log)])));
        }
        object(output)
    }
}

fn main() {
    let mut node = None;
    for line in std::io::stdin().lock().lines() {
        let input = json::parse(&line.unwrap());
        if input.get("event").text().as_deref() == Some("start") {
            node = Some(Node::start(&input));
        }
        println!("{}", node.as_mut().unwrap().handle(&input));
        std::io::stdout().flush().unwrap();
    }
}

/// As much JSON as a node needs, because Rust's own library has none.
mod json {
    use std::fmt::{Display, Formatter, Result};

    #[derive(Clone, Debug, PartialEq)]
    pub enum Json {
        Null,
        Bool(bool),
        Number(f64),
        Text(String),
        List(Vec<Json>),
        Object(Vec<(String, Json)>),
    }

    pub fn object<'a>(members: impl IntoIterator<Item = (&'a str, Json)>) -> Json {
        Json::Object(members.into_iter().map(|(name, value)| (name.to_string(), value)).collect())
    }

    impl Json {
        /// A member of an object; null where there is none.
        pub fn get(&self, name: &str) -> &Json {
            match self {
                Json::Object(members) => members.iter().find(|member| member.0 == name).map_or(&Json::Null, |member| &member.1),
                _ => &Json::Null,
            }
        }

        pub fn text(&self) -> Option<String> {
            if let Json::Text(text) = self { Some(text.clone()) } else { None }
        }

        pub fn number(&self) -> f64 {
            if let Json::Number(number) = self { *number } else { 0.0 }
        }

        pub fn list(&self) -> &[Json] {
            if let Json::List(list) = self { list } else { &[] }
        }
    }

    impl From<f64> for Json {
        fn from(number: f64) -> Json {
            Json::Number(number)
        }
    }

    impl From<&str> for Json {
        fn from(text: &str) -> Json {
            Json::Text(text.to_string())
        }
    }

    impl From<Option<String>> for Json {
        fn from(text: Option<String>) -> Json {
            text.map_or(Json::Null, Json::Text)
        }
    }

    impl Display for Json {
        fn fmt(&self, out: &mut Formatter) -> Result {
            match self {
                Json::Null => write!(out, "null"),
                Json::Bool(value) => write!(out, "{value}"),
                Json::Number(number) => write!(out, "{number}"),
                Json::Text(text) => write_text(text, out),
                Json::List(list) => {
                    for (i, item) in list.iter().enumerate() {
                        write!(out, "{}{item}", if i == 0 { '[' } else { ',' })?;
                    }
                    write!(out, "{}", if list.is_empty() { "[]" } else { "]" })
                }
                Json::Object(members) => {
                    for (i, (name, value)) in members.iter().enumerate() {
                        write!(out, "{}", if i == 0 { '{' } else { ',' })?;
                        write_text(name, out)?;
                        write!(out, ":{value}")?;
                    }
                    write!(out, "{}", if members.is_empty() { "{}" } else { "}" })
                }
            }
        }
    }

    fn write_text(text: &str, out: &mut Formatter) -> Result {
        write!(out, "\"")?;
        for c in text.chars() {
            match c {
                '"' | '\\' => write!(out, "\\{c}")?,
                c if c < ' ' => write!(out, "\\u{:04x}", c as u32)?,
                c => write!(out, "{c}")?,
            }
        }
        write!(out, "\"")
    }

    /// Reads a line of the laboratory, which is always correct.
    pub fn parse(line: &str) -> Json {
        Reader { rest: line }.value()
    }

    struct Reader<'a> {
        rest: &'a str,
    }

    impl Reader<'_> {
        fn value(&mut self) -> Json {
            match self.next() {
                'n' => self.skip(3, Json::Null),
                't' => self.skip(3, Json::Bool(true)),
                'f' => self.skip(4, Json::Bool(false)),
                '"' => Json::Text(self.text()),
                '[' => Json::List(self.items(']', |reader| reader.value())),
                '{' => Json::Object(self.items('}', |reader| {
                    reader.next();
                    let name = reader.text();
                    reader.next();
                    (name, reader.value())
                })),
                digit => {
                    let length = self.rest.find([',', ']', '}']).unwrap_or(self.rest.len());
                    let number = format!("{digit}{}", &self.rest[..length]);
                    self.skip(length, Json::Number(number.trim().parse().unwrap()))
                }
            }
        }

        fn next(&mut self) -> char {
            self.rest = self.rest.trim_start();
            self.any()
        }

        fn any(&mut self) -> char {
            let c = self.rest.chars().next().unwrap();
            self.skip(c.len_utf8(), c)
        }

        fn skip<T>(&mut self, bytes: usize, value: T) -> T {
            self.rest = &self.rest[bytes..];
            value
        }

        fn items<T>(&mut self, end: char, item: fn(&mut Self) -> T) -> Vec<T> {
            let mut items = vec![];
            if self.rest.trim_start().starts_with(end) {
                self.next();
                return items;
            }
            loop {
                items.push(item(self));
                if self.next() == end {
                    return items;
                }
            }
        }

        fn text(&mut self) -> String {
            let mut units: Vec<u16> = vec![]; // as \u escapes have them
            loop {
                let c = match self.any() {
                    '"' => return String::from_utf16_lossy(&units),
                    '\\' => match self.any() {
                        'b' => '\u{8}',
                        'f' => '\u{c}',
                        'n' => '\n',
                        'r' => '\r',
                        't' => '\t',
                        'u' => {
                            units.push(u16::from_str_radix(&self.rest[..4], 16).unwrap());
                            self.skip(4, ());
                            continue;
                        }
                        other => other,
                    },
                    c => c,
                };
                units.extend_from_slice(c.encode_utf16(&mut [0; 2]));
            }
        }
    }
}
