// Package engine is the API of motcua. It opens cases of administrative procedures, moves
// them and fires their deadlines. For any case, at any moment, it reports who holds it,
// what they owe, and by when.
//
//	eng, err := engine.Open(ctx, engine.Config{Store: s, Files: files}) // procedures, calendars, districts
//	go eng.Run(ctx)                                                     // timers, child cases, handlers
//
//	diep := eng.As(engine.Identity{District: "ward", Officer: "diep"})
//	opened, err := diep.OpenCase(ctx, engine.Opening{…})    // durable when it returns
//	_, err = diep.Do(ctx, opened.Number, engine.Command{…}) // a *RefusedError says why not
//	c, err := diep.Case(ctx, opened.Number)                 // holder, duty, due, next moves
//
// An [Engine] runs things. A [Client] asks as one caller: it looks up, checks the right, reads
// once, leaves out what the caller may not read, and returns a document of package view. The
// command line, the HTTP API and the pages only parse, call a client and render. README.md in
// this folder is the guide.
//
// The package contains no rules of procedures (package casefile decides, package calendar
// counts) and no SQL. It believes the [Identity] that it is given; package access signs people in.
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
//   - Choose who asks, where and when: [Engine.As] or [Engine.Operator]; then [Client.In],
//     [Client.Within], [Client.At], [Client.AtEntry]. [Client.Can] and [Rights] say who may do what.
//   - Change a case: [Client.OpenCase], [Client.Do]. [Client.Receive] uploads a paper first,
//     [Client.Options] says what can be done, and [Client.Answer] what was done.
//   - Change many: [Client.Reassign], [Client.Migrate].
//   - Read one case: [Client.Case], [Client.Dues], [Client.Slip], [Client.ReceiptCode], [Client.Paper], [Client.Journal].
//   - Read many: [Client.Cases], [Client.Feed], [Client.Overview], [Client.Report], [Client.Products].
//   - Districts: [Client.District], [Client.Districts], [Client.DistrictHistory], [Client.Calendar],
//     [Client.ForgetOfficer]. To change one, edit its [Client.DistrictFile] and call
//     [Client.LoadDistrict], or [Client.SetStaff]; [Client.CancelPlan] drops what waits for a date.
//   - Lists of official systems: [Client.Watch], [Client.CheckLists], [Client.Morning], [Client.List].
//   - Procedures: [Client.Lint], [Client.Trial], [Client.LookBack], [Client.Publish], [Client.Procedure],
//     [Client.Procedures], [Client.Adopt], [Client.Coverage].
//   - Join a program: [Engine.On] for events, [Engine.Work] for steps, [Engine.Retry], Config.Observe;
//     [Client.Add], [Client.Webhooks], [Client.Remove], [Client.Retry].
//   - Tell people: Config.Notices, [Client.Settings], [Client.SetSettings]. An applicant looks a
//     case up with [Engine.Receipt], and sends what it lacks with [Engine.Supply].
//   - Turn what people type into ids: [Client.Resolve]. Read the times that they type in [Engine.Zone].
//   - Operate: [Engine.Run] or [Engine.RunOnce], [Engine.Health], [Engine.Backup], [Engine.Restore].
//   - Audit: [Client.Audit], [Store], [Engine.Seal], [Sealed], [Client.Prove], [VerifyProof].
//
// To see how a command reaches the disk, read execute in do.go.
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
//     The same version with other content is refused. Only an entry of its own pins it to another.
//  7. Acknowledged means durable, once. The same command id with the same content returns
//     the first answer; with other content it is refused. Only accepted commands are
//     remembered.
//  8. Nothing is rewritten. Journals are append-only hash chains. They hold commitments to
//     personal values; the values themselves are stored outside the chain. Each district's
//     log and register are sealed by checkpoints that somebody else keeps.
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
//     Generated rewrites of sealed history are caught, and honest ones pass (./test.sh seals).
//   - Deliberate misconduct is found and its honest twin is not: simulated cities
//     (motcua-lab simulate --score).
//
// # Limits
//
// Findings read one case's journal, or a district's log for the habits of offices. What no
// journal shows is listed as not measurable. Someone who rewrites a history with new hashes
// is detected only by seals that a witness took before. The time limits and provisions
// in the catalogue come from public sources; each file lists under unverified what no
// jurist has confirmed.
package engine
