// Package procedure compiles the [Definition] of an administrative procedure into the [Machine]
// that its cases run. It checks statically that every state can be reached and left, has an owner
// and a time limit, every return is marked, and guards read only facts that are known by then.
//
// It does not read files (see package source), run cases (see package casefile), store
// versions or know about districts. It holds no state, and a Machine is read-only.
//
//	m, faults := procedure.Compile(definition, lookup)
//	if m == nil { … report the errors; each has a path and a message in both languages … }
//	m.Next("sign", "send_back", 0) // "compare", true
//
// The API of this package may change in any release.
//
// # Compiling
//
// Types named XDef mirror the file: they keep its order and shorthand, and their guards
// are source text. Compile turns each into an X. It copies the moves of everywhere into
// the states, sorts every set by name, and compiles each guard once, in a frozen subset of
// CEL (guard_env.go). The files check*.go hold the checks, and fault.go has the message
// for each code (C01, C02, …).
//
// What another office does for a case is a request, whose procedure Compile derives from the case's own
// (request.go): see [Machine.Request].
//
// Finally Compile hands the transitions to looplab/fsm (fsm.go). When a case runs, guards
// choose the branch of a move, and the FSM says where that branch leads: see [Machine.Next].
//
// # Hashes
//
// A Machine has two SHA-256 hashes. The rules hash covers what Decide reads: it hashes
// "motcua-procedure-1\n" followed by the canonical form. The texts hash covers what people
// read: it hashes "motcua-wording-1\n" followed by an object that maps paths to texts. Both
// forms are canonical JSON (RFC 8785). The grammar of the canonical form is:
//
//	procedure = {"classes": [NAME], "clocks": {NAME: timer}, "confidential": true, "data": {NAME: field},
//	             "documents": [NAME], "files": {DOCUMENT: files}, "language": INT, "loop_policy": {"at_most": INT},
//	             "open": move, "procedure": NAME, "roles": [NAME], "states": {NAME: state}, "version": INT}
//	field     = {"by": WORD, "max": NUMBER, "min": NUMBER, "pattern": REGEXP, "personal": true, "search": true,
//	             "type": TYPE, "values": [NAME]}
//	files     = {"accept": [WORD], "max_size": BYTES}
//	timer     = {"deadline": false, "paused_in": [STATE], "starts": [STATE or EVENT], "stops": [STATE],
//	             "warn_at": [warning], "within": [guarded]}
//	state     = {"agency": {"en": TEXT, "vi": TEXT}, "at": OFFICE, "follows": "steps-1", "forward_to": [ROLE],
//	             "moves": {EVENT: move}, "onward": EVENT, "opens": {NAME: child}, "owner": ROLE, "steps": [step],
//	             "task": NAME, "waits_for": WORD, "warn_at": [warning], "within": [guarded]}
//	          | {"outcome": WORD}
//	step      = {"decides": true, "name": NAME, "needs": [NAME or NAME"?"], "owner": ROLE, "within": [guarded]}
//	child     = {"at": ROLE, "procedure": NAME, "returns": {OWN: FIELD}, "when": CEL, "with": {NAME: OWN}}
//	          | {"at": OFFICE, "follows": "opinion-1", "procedure": PARENT"--"NAME, "silence": "agrees", "when": CEL,
//	             "with": {NAME: OWN}, "within": limit | [guarded]}
//	move      = {"after": trigger, "at_most": INT, "branches": [branch], "by": [WHO], "extends": {TIMER: limit},
//	             "issues": [SLIP], "needs": [NAME or NAME"?"], "not_by": [EVENT], "suspends": limit | true,
//	             "take_back": false, "when": CEL}
//	branch    = {"issues": [SLIP], "needs": [NAME or NAME"?"], "refuse": true, "sends_back": true, "to": STATE, "when": CEL}
//	trigger   = limit | "expiry" | {"expiry_of": TIMER} | "all_children" | "any_child" | "supplied"
//	warning   = {"before": limit} | {"after": limit} | {"percent": INT}
//	guarded   = limit with "when": CEL and, from its timer, "due_at": "midnight" and "roll_forward": true
//	limit     = {"cut": "HH:MM", "n": INT, "of": INT, "unit": UNIT} | {"until": FIELD} | {"rest": true}
//	OFFICE    = ROLE | FIELD
//	UNIT      = "same_day" | "working_day" | "working_minute" | "day" | "month" | "minute"
//
// Members with a default value are omitted: an empty list, object or string, 0, false,
// a "by" that names only the holder, and the "branches" of a plain stay. A suspension or a
// refusal that is given as a text becomes true. Sets are sorted by name. Warnings are sorted
// by kind (before, after, percent), then unit, then number. Branches, steps and guarded limits
// keep the order of the file. A week is 7 days, a year 12 months, an hour 60 minutes. A guard is
// its source text, trimmed and in NFC. A child is identified by its procedure's name, not by
// its hash. The name of another office is the only text in the canonical form, because time
// is charged to that name.
//
// A NUMBER is a string, without trailing zeros in its fraction. "files" omits the default types and the default size.
//
// A stated wait has no "within". Only a state with "at" has "follows", "steps" and "onward", which is the first of
// the office's moves in the file. Its "agency" is the office's title, and its request is not among its "opens".
//
// The paths of the texts are as follows, with N counting from 1:
//
//	title, code, level, sector, fee, open, loop_policy.refuse, classes.C, roles.R, events.E
//	legal.basis.N, legal.decision, legal.source, legal.from, legal.to, legal.unverified.N, legal.differs.RULE
//	documents.D, documents.D.result_of.N         procedure names, sorted
//	documents.D.help, data.F.help
//	data.F, data.F.values.V, clocks.K, clocks.K.basis.N
//	states.S                                     only if the title differs from the duty
//	states.S.duty, states.S.agency
//	states.S.within                              only for a stated wait
//	states.S.national_status                     a number, omitted if 0
//	states.S.steps.T, states.S.steps.T.duty      the first only if the title differs from the duty
//	states.S.opens.C                             always empty: people read the child's name
//	states.S.moves.E.suspends, states.S.moves.E.branches.N.refuse, open.branches.N.refuse
package procedure
