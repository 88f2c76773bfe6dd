// Package casefile defines a case and the two pure functions that change it. A program that embeds the engine
// does not need it: package engine calls these functions, and package view has the responses.
//
// [Decide] takes a case, a command and a time. It first fires the timers that are due, then checks
// the command. It returns new entries, and a [Refusal] if the command is not allowed. It reads only
// its arguments and modifies none of them, so under one [RulesEdition] the same arguments give the
// same [Decision] on every machine, in every year. [DecideIn] is the form the engine uses: it also
// applies the changes of the district's register to the case.
//
// [Apply] folds one entry into a case and is the only way a case changes. It evaluates no
// guard, counts no day and looks up no officer, because the entry carries every result.
// A journal can therefore be replayed without calendar, procedure or organisation.
//
// The package does no I/O and reads no clock. A Decision is plain data, and its entries must be
// durable before their child requests and notifications are acted on.
//
//	c := casefile.Case{ID: id, District: district} // not opened yet
//	var d casefile.Decision
//	err := casefile.Decide(machine, calendar, organisation, &c, &command, now, &d)
//	for i := range d.Entries { // also after a refusal: timers may have fired
//		casefile.Apply(&c, &d.Entries[i])
//	}
//
// # Timers
//
// A case has one [Timer] for the visit to its current state and one for each declared clock. A
// timer records when it started, paused and resumed, its limit and its due date. Expiries, warnings
// and automatic moves are computed from the case as alarms. Decide takes the earliest alarm at or
// before now, turns it into one entry, applies that entry to a working copy of the case, and
// repeats. A command adds one entry, and then alarms fire again,
// because the command may have made one due at once. Each entry is applied once: [Decision.After]
// is the result.
//
// # The same facts give the same due dates
//
// A due date follows from a timer's start, limit, pauses and calendar, in whichever order these are entered.
// An officer may state when something reached the office, which can only cost the office time, but never
// when the office acted.
//
//   - A stated receipt is the start of every clock that reception starts. Reception is the opening, together with
//     the move that leaves the first state and issues the receipt.
//   - A move that ends a wait for the applicant may state when they came. Clocks resume or restart then.
//   - A receipt from before the district first adopted the procedure is charged to nobody, if the case was opened
//     within ten working days of that adoption. Stated within those days, it needs no confirmation.
//   - The replacement of a voided case takes over its clocks as they stood; see [Predecessor].
//   - An extension of a clock also extends the working step in which it is granted. A step that has the
//     whole limit of a clock is never due before that clock.
//   - A corrected calendar also recounts work that has ended late, and never makes work late.
//   - A wait for a date must run out before the case moves towards its result.
//
// # What can be done next
//
// [Options] is the one list of what can be done to a case. [OptionsFor] keeps the options
// of one person. [Forms] adds the fields that each option asks for and calls DecideIn on
// every completed form, so that a form and the command it leads to cannot disagree.
//
// # Taking a move back
//
// The person who made the last move or forward may take it back within ten minutes,
// provided nobody has acted since. This corrects a mistake before anybody relies on it,
// and needs no legal basis.
//
//   - The journal keeps both the move and its taking back (law 8). State, holder, values,
//     documents, counts and limits return to what they were. Time is charged and due dates are
//     computed as if the move had not been made, so it does not count towards a loop.
//   - A move is final at once if others rely on it: it issued a document, requested a child
//     case or ended the case. The opening is final too, because it gave out a number. So is a move that
//     states when the applicant came, or taking it back would clear the lateness that it reveals.
//   - A move becomes final when a time limit that it met runs out. Work handed over in time
//     never becomes late, and taking back never makes a case lapse.
//   - Warnings and expiries after the move do not make it final, since only time has passed.
//     Any other entry does: a claim, a note, a child's end, a change of the organisation.
//
// # Corrections
//
// A later mistake needs a correction: a new entry with a reason, which is never backdated. Most
// need a second person. The request is an entry that changes nothing and stops no clock, and the
// case keeps it as [Case.Pending]. A head ([Confirmers]) confirms or declines it, and the
// correction is checked again then. No correction clears a recorded expiry or triggers an automatic
// move, and none can be taken back.
//
// Reopening a case also affects its parent and children, each in a separate decision.
//
//   - The parent of a reopened child records that, takes back the values that the child returned, and
//     waits for it again.
//   - A parent that has moved or ended since keeps those values, and never returns by itself. The engine asks
//     the head of the unit that has it then, who has ten working days to confirm; after that, whoever may ask
//     for a correction may decline. Meanwhile the case goes on, but it is in doubt ([Case.IsInDoubt]).
//     Once confirmed, the case returns to the visit in which the child had ended, and its clocks
//     count as if it had never left. Later moves and what they issued are cancelled, and the children that they
//     requested are recalled. The time that each holder had the case, and a step that was late, stay on record.
//   - A child records a notice of its parent even if it has ended, so a repeated delivery changes nothing after a
//     reopening either. The reopened child follows an extension that had found it ended, but no recall or suspension.
//   - Reopening a parent reopens the children that its ending closed, with their former due dates. A time
//     limit that ran out in between does not end such a child, unless it only waited for a date.
//
// # Migration
//
// A case keeps the version that it was opened under, unless an administrator moves it off a faulty one
// with [Command.Migration]. Due timers fire under the old version, and the migration adds one entry.
//
//   - The new version must be in force in the district. The entry changes no step, holder, value or
//     count, and makes the last move final.
//   - No step is skipped. The case's state must exist in the new version with the same owner, and be
//     reachable there through steps that the case has been in. A [StateMap] gives states new names, and
//     may waive steps that are still ahead. The entry records the map and the steps that were waived.
//   - Lateness is neither hidden nor created. Every clock must start, pause and stop as before. A
//     running limit is counted again from its start, and the first due date is kept. A limit that has
//     run out does not change. If a new due date has passed, or an automatic move would follow, the
//     case is not migrated.
//   - Nor is a case migrated while it is suspended or awaits a correction, or if its values do not fit the new version.
//   - Its open requests finish under their own version. The new one must declare each of them, with every move by
//     which it can answer.
//
// The time of receipt chooses the version. So the decision that carries out or declines an earlier
// receipt also migrates the case, if [Command.Versions] says so. That version need not be in force any
// more, the first due dates are recomputed, and the case may become overdue.
//
// # A case keeps its officer
//
// For each role and unit, a case remembers the officer who last held it there. That is the officer who made the
// holder's move or forwarded the case, or for whom a substitute did so, and otherwise the officer who had the case
// when it left. A release clears the memory.
//
//   - When the case reaches that role and unit again, it returns to that officer, if they still have the role, are
//     not on leave, may read the case, and not_by bars them from no move of the state. Otherwise it goes to the unit,
//     and never to an earlier officer.
//   - A move that sends the case back within one role and unit returns it to the officer who held it before that step.
//   - A state that waits for the applicant goes to the unit and changes no memory, because whoever is at the counter
//     serves the applicant.
//   - A return does not lock the case; see [Holder.Returned]. A colleague takes it over by a claim, a forward or a
//     move to the next state, and that entry has [Entry.TakenFrom]. A move that stays in the state takes nothing over.
//   - A move may name the next officer in [Command.Officer]. That is an assignment, and locks the case.
//
// # Automatic assignment
//
// A unit may have the rule [organisation.LeastLoaded]. It applies when the opening, move or forward of an officer or
// the applicant brings the unit a case that neither returns to an officer nor names one.
//
//   - The candidates are the officers to whom the case could return. So a wait for the applicant has none. Nor has a
//     confidential case, and nobody is a candidate for an opinion that they asked for.
//   - Decide reads no other case, so it cannot tell who has the fewest. It lists [Decision.Candidates], and the caller
//     decides again with its choice in [Command.Assignee].
//   - The entry records the choice as its holder; see [Holder.AutoAssigned]. A replay takes the choice from there, and
//     so checks only that the officer was a candidate.
//   - Like a return, the assignment does not lock the case.
//
// # Requests and objections
//
// A request is a child case, and its name is its key in the procedure. An objection is a request that ended with the
// outcome refused.
//
//   - A new request replaces the earlier one of the same name, which is given notice if it is open. A replaced request
//     triggers no move, is not awaited and returns no values. A request that is not repeated stays current.
//   - An opinion that is open or agreed is repeated only if a value or document that goes with it has changed since it
//     was sent, if its objection stands, or if the asker names another unit. A written procedure is always repeated.
//   - An objection stands until a later request of the same name ends with the outcome done. Silence and a recall
//     lift nothing, and neither does another unit that was asked before the objection came. Guards see a standing
//     objection instead of the current request, except those of a move that follows any child.
//   - An office whose objection stands is asked again whenever a state opens that name, whatever the condition says.
//   - A case with a standing objection cannot be voided, or migrate to a version that lacks the name.
//   - If the case has acted on an answer that is then reopened, it takes the new values only if its head lets it
//     return to the wait. Until the head has decided, guards see no new agreement, and a move after all children waits
//     too, unless it only ends a wait for other requests and has no condition. The head decides even if the request is
//     replaced or recalled meanwhile.
//
// # Work at another office
//
// A state with at waits for another office, which [Holder.Office] names. The office is the party of the handovers to
// and from that state, and the holding unit only follows up. Entering the state makes one request, for all of the
// office's steps. The request ends by choosing one of the state's moves, which the case makes at the same instant, with
// the reason, values and documents that it needs. The loop policy counts such a return, but cannot refuse it. Leaving
// the state in any other way recalls the request, and another value in the field that at names replaces it. No later
// step waits for a request that its office reopens after the case has left the state.
//
// The desk makes the office's moves whenever the case has no open request to it, and at no other time. There is none if
// the office has no district, if that district has declined the request, if the case could not make the chosen move,
// or if the case is confidential. An opinion that no district takes opens at home instead; see [DeskReason].
//
// # Required opinions
//
// An opinion is required if the case has entered a state that opens it, and its condition is true now or its objection
// stands; see [Case.Requires].
//
//   - After any entry, the engine asks for the required opinions that have no current request, or only a recalled
//     one. It writes a Stayed entry with [EventRequestAsk].
//   - Once the case could reach its result without waiting for such an opinion, a Moved entry with the same event takes
//     it to the last state in which it waited for requests, or else to the wait that it has bypassed. That is no return.
//     A wait for the applicant's documents ends first, unless the move that ends it could give the result.
//   - A move that gives the case its result is refused with [CodeRequired] if it leaves a required opinion unasked.
//   - Nothing is asked after the result or the refusal, unless the case is on its way to another result.
//
// # Requests follow their case
//
// The holder, or a head above them, can make, extend and recall a request without a move; see [ManagesRequest].
//
//   - A recall leaves the case without a current request of that name. A required request cannot be recalled.
//   - An advisory request goes to any unit, with all documents and values. Nothing waits for it or reads its answer.
//   - An extension moves no clock of the case. A request that was late before it stays on record as late.
//   - The open requests are suspended and resumed with their case. Each records that, or an extension, with effect from
//     the time of the case's entry, however late the notice arrives. One that had suspended itself cannot resume before
//     the case does. The case resumes every request that it has suspended, even one that has ended since.
//   - An opinion may end in silence before such a notice reaches it. That silence counts as a recall, and so does one
//     that reaches a suspended case. The office is asked again as soon as the case runs.
//
// # Encoding
//
// [EncodeEntry] writes the canonical bytes that are hashed, and its comment defines the
// format. JSON is only a rendering of an entry and is never hashed.
package casefile

// RulesEdition is the edition of the rules in this package. Every entry records it.
//
// Once an edition is released, a change that would decide any command differently needs a new edition, and
// [DecideUnder] must keep the old one for audits. Lower editions than this one were written by incompatible
// releases, and are never decided.
const RulesEdition = 4
