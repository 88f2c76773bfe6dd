// Package engine is the API of motcua. It opens cases of administrative procedures, moves
// them and fires their deadlines. For any case, at any moment, it reports who holds it,
// what they owe, and by when.
//
//	eng, err := engine.Open(ctx, engine.Config{
//		Store: s, Procedures: procedures.Load, Calendars: procedures.Calendar,
//	})
//	_, err = eng.Load(ctx, "ward.yaml", file, nil)             // units, officers, procedures
//	go eng.Run(ctx)                                            // timers, child cases, summaries
//	opened, err := eng.OpenCase(ctx, engine.Opening{…})        // durable when it returns
//	_, err = eng.Do(ctx, engine.Command{Case: opened.Case, …}) // a *RefusedError says why not
//	c, err := eng.Case(ctx, opened.District, opened.Case)      // holder, duty, due, next moves
//
// The package contains no rules of procedures (package casefile decides, package calendar
// counts), no SQL and no presentation (package view). It does not check who may ask what;
// package access does.
//
// # Terms
//
// A procedure is a versioned definition, and a case is one run of it. A state has an owner
// and a duty, and a move changes the state. A clock is a time limit of the whole case. An
// entry is one line of a case's journal.
//
// A district is a tenant. Its register records its organisation and calendar, and its log
// holds the entries of all its cases in commit order. A ward is a district together with
// the districts that it continues. Queries about a district's cases cover its ward unless
// they say otherwise.
//
// # Finding a method
//
//   - Change a case: [Engine.OpenCase], [Engine.Do], [Engine.Extend], [Engine.Erase].
//     [Engine.Receive] uploads a paper first; [Engine.Options] says what can be done.
//   - Read one case: [Engine.Case], [Engine.Journal], [Engine.Dues], [Engine.Findings].
//   - Read many cases: [Engine.List] or [Engine.Page], [Engine.Overview], [Engine.Report].
//   - Turn what people type into ids: [Engine.Resolve] and the other Resolve methods.
//   - Ask any of these about the past: [Engine.AsOf].
//   - Set up: [Engine.Load], [Engine.Plan], [Engine.Publish], [Engine.Trial].
//   - Operate: [Engine.Run] or [Engine.Settle], [Engine.Backup], [AuditStore].
//
// To see how a command reaches the disk, read Engine.execute in do.go.
//
// # The laws
//
//  1. Decide is pure. It reads the machine, calendar, organisation, case, command and
//     instant, and nothing else. Under one rules edition the same arguments give the same
//     result everywhere, in every year. The organisation is read as of each entry's own
//     instant. Every entry names the last register record strictly before it, and the
//     commit checks that.
//  2. Apply is the only way a case changes. A case is the fold of its entries. The case
//     row in the store is a cache, which an audit recomputes.
//  3. Someone always holds it. Every open case has one holder, one duty, and either one
//     due instant or one stated wait.
//  4. Owner is not actor. Assignment and handover are entries of their own.
//  5. A statement is a function of the journal. Findings, dues, counts and lists depend
//     only on the journal, the register and an instant, so every caller gets the same
//     answer at any time. A finding that was refuted is no longer reported. When or
//     whether a sweep ran makes no difference, and a query writes nothing.
//  6. Identical everywhere. A case is pinned to the identity of its procedure version.
//     The same version with other content is refused.
//  7. Acknowledged means durable, once. The same command id with the same content returns
//     the first answer; with other content it is refused. Only accepted commands are
//     remembered.
//  8. Nothing is rewritten. Journals are append-only hash chains. They hold commitments to
//     personal values; the values themselves are stored outside the chain.
//
// # How the laws are tested
//
//   - The same arguments give the same journal, byte for byte, whenever sweeps run:
//     property tests over the patterns of the language and every shipped procedure.
//   - An acknowledged command is durable and takes effect once: kill -9, connections cut
//     during COMMIT, and each call of the store failed or hung in turn (./test.sh crash).
//   - Due instants are right and proven: a naive count by minute and by day that shares
//     no code, and a jurist's questions as scenarios of package enginetest.
//   - An audit names altered history: rows, columns and bytes are altered one by one.
//   - Deliberate misconduct is found and its honest twin is not: simulated cities
//     (motcua-lab simulate --score).
//
// # Limits
//
// Findings read one case's journal, or a district's log for the habits of offices. What no
// journal shows is listed as not measurable. Logs are not sealed yet, so someone who can
// rewrite a whole journal with new hashes is not detected. The time limits and provisions
// in the catalogue come from public sources; each file lists under unverified what no
// jurist has confirmed.
package engine
