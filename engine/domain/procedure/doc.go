// Package procedure compiles the [Definition] of an administrative procedure into a [Machine], the state machine that
// its cases follow. Package source parses a YAML file into a Definition and compiles it. Package decider uses the
// Machine to run cases, and reports and user interfaces read the Machine to describe them.
//
// [Compile] checks a procedure before any case runs. For example, every state must be reachable, no case may get stuck,
// and every step needs an owner and a time limit. Every loop must include a transition that is marked as a return, a
// limit on repetitions, or a wait. A guard (a condition) may read only values that are certain to exist.
//
//	m, diagnostics := procedure.Compile(definition, lookup)
//	if m == nil { … report the diagnostics; each has a path and a message in both languages … }
//	m.Next("sign", "send_back", 0) // "compare", true
//
// The package does not read files, store versions or know about districts. It holds no state, and a Machine is
// read-only.
//
// The API of this package may change in any release.
//
// # Compiling
//
// Types whose names end in Def, such as [StateDef], mirror the procedure file. They keep the file's order and
// shorthand, and their guards are source text. Compile turns each into the type without the suffix, such as [State]. It
// copies the transitions under the key everywhere into the states, and sorts every set by name. It compiles each guard
// once, using a fixed subset of the Common Expression Language (CEL). Each problem that it finds is a [Diagnostic] with
// a code such as C01.
//
// A case can ask another office to give an opinion or to carry out some steps. Such a request is a child case, and
// Compile generates its procedure; see [Machine.Request].
//
// Finally, Compile loads the transitions into a looplab/fsm machine. When a case runs, [Machine.Allows] asks it whether
// the state accepts an event. Guards then choose a branch, and [Machine.Next] asks it where that branch leads.
//
// # Hashes
//
// A Machine has two SHA-256 hashes, so that a change to the wording can be told from a change to the rules. The rest of
// this comment specifies them, for those who need to recompute them.
//
// The rules hash covers everything that affects how a case runs. Its input is "motcua-procedure-1\n" followed by
// [Machine.Canonical]. The texts hash covers the display texts. Its input is "motcua-wording-1\n" followed by
// [Machine.Texts]. Both methods return canonical JSON (RFC 8785).
//
// These formats never change, so they keep some older words: "move" for a transition, "clocks" for the timers, and
// "holder" for the assignee. The grammar of the rules is:
//
//	procedure = {"classes": [NAME], "clocks": {NAME: timer}, "confidential": true, "data": {NAME: field},
//	             "documents": [NAME], "files": {DOCUMENT: files}, "internal": true, "language": INT,
//	             "loop_policy": {"at_most": INT}, "open": move, "procedure": NAME, "roles": [NAME],
//	             "states": {NAME: state}, "version": INT}
//	field     = {"by": WORD, "computed": CEL, "max": BOUND, "min": BOUND, "of": {NAME or "": field},
//	             "optional": true, "pattern": REGEXP, "personal": true, "search": true, "type": TYPE, "values": [NAME]}
//	files     = {"accept": [WORD], "max_size": BYTES}
//	timer     = {"deadline": false, "paused_in": [STATE], "restarts": [EVENT], "starts": [STATE or EVENT],
//	             "stops": [STATE], "warn_at": [warning], "within": [guarded]}
//	state     = {"agency": {"en": TEXT, "vi": TEXT}, "at": OFFICE, "attempts": INT, "follows": "steps-1",
//	             "forward_to": [ROLE], "moves": {EVENT: move}, "onward": EVENT, "opens": {NAME: child}, "owner": ROLE,
//	             "retry_after": limit, "steps": [step], "task": NAME, "waits_for": WORD, "warn_at": [warning],
//	             "within": [guarded]}
//	          | {"outcome": WORD}
//	step      = {"decides": true, "name": NAME, "needs": [NAME or NAME"?"], "owner": ROLE, "within": [guarded]}
//	child     = {"at": ROLE, "procedure": NAME, "returns": {OWN: FIELD}, "when": CEL, "with": {NAME: OWN}}
//	          | {"at": OFFICE, "follows": "opinion-1", "procedure": PARENT"--"NAME, "silence": "agrees", "when": CEL,
//	             "warn_at": [warning], "with": {NAME: OWN}, "within": limit | [guarded]}
//	move      = {"after": trigger, "at_most": INT, "branches": [branch], "by": [WHO], "extends": {TIMER: limit},
//	             "issues": [SLIP], "needs": [NAME or NAME"?"], "not_by": [EVENT], "suspends": limit | true,
//	             "take_back": false, "when": CEL}
//	branch    = {"issues": [SLIP], "needs": [NAME or NAME"?"], "refuse": true, "sends_back": true, "to": STATE, "when": CEL}
//	trigger   = limit | {"every": limit} | "expiry" | {"expiry_of": TIMER} | "all_children" | "any_child" | "supplied"
//	warning   = {"before": limit} | {"after": limit, "repeats": true} | {"percent": INT}
//	guarded   = limit with "when": CEL and, from its timer, "due_at": "midnight" and "roll_forward": true
//	limit     = {"cut": "HH:MM", "from": FIELD, "n": INT, "not_counting": [DAYS], "of": INT, "unit": UNIT}
//	          | {"before": {"n": INT, "unit": UNIT}, "until": FIELD | "next D MONTH" | "expiry of TIMER"} | {"rest": true}
//	DAYS      = "holidays" | "D MONTH" | "D MONTH to D MONTH"
//	BOUND     = NUMBER | "YYYY-MM-DD" | "today"
//	OFFICE    = ROLE | FIELD
//	UNIT      = "same_day" | "working_day" | "working_minute" | "day" | "month" | "minute"
//
// The following conventions make the encoding unique:
//   - Members with a default value are omitted. The defaults are 0, false, and an empty list, object or string.
//   - A "by" that names only the assignee is omitted. So are the "branches" of a transition that simply stays in its
//     state, and the default file types and size under "files".
//   - If a suspension or a refusal is given as a text, its value is true.
//   - Sets are sorted by name. Warnings are sorted by kind (before, after, repeating, percent), then unit, then number.
//     Branches, steps and guarded limits keep the order of the file.
//   - A week is written as 7 days, a year as 12 months, and an hour as 60 minutes.
//   - A NUMBER is a string, without trailing zeros in its fraction.
//   - A guard is its source text, trimmed and normalised to Unicode NFC.
//   - A child case refers to its procedure by name, not by hash.
//   - A child case for each item of a list also has "for_each": LIST, and "at_column" if the item chooses the office.
//     It names the item's columns as LIST.0.COLUMN, or LIST.0 for a single value, and so do the keys of the texts. If the
//     item chooses a role, there is one child NAME-at-ROLE for each role.
//   - A waiting state that gives a reason instead of a time limit has no "within".
//   - Only a state with "at" has "follows", "steps" and "onward". "onward" is the first of the other office's
//     transitions in the file. The state's "agency" is that office's title, and its "opens" omits the request to that
//     office.
//
// "agency" is the only display text among the rules. It is included because waiting time is charged to the office under
// that title.
//
// The texts are a JSON object with the following keys, in which N counts from 1:
//
//	title, code, level, sector, fee, open, loop_policy.refuse, classes.C, roles.R, events.E
//	legal.basis.N, legal.decision, legal.source, legal.from, legal.to, legal.unverified.N, legal.differs.RULE
//	documents.D, documents.D.result_of.N         procedure names, sorted
//	documents.D.help, data.F.help
//	data.F, data.F.values.V, clocks.K, clocks.K.basis.N
//	states.S                                     only if the title differs from the duty
//	states.S.duty, states.S.agency
//	states.S.within                              only if the state gives a reason instead of a limit
//	states.S.national_status                     a number, omitted if 0
//	states.S.steps.T, states.S.steps.T.duty      the first only if the title differs from the duty
//	states.S.opens.C                             always empty: people read the child's name
//	states.S.moves.E.suspends, states.S.moves.E.branches.N.refuse, open.branches.N.refuse
package procedure
