package procedure

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Diagnostic is an error or a warning about a procedure's [Definition], as returned by [Compile] or by the file parser.
type Diagnostic struct {
	Code string // identifies the check, such as "C28"
	// Cause selects one of several messages for the same Code, as in "untitled". It is often empty.
	Cause string
	// Path locates the problem in the YAML file, as in "states.sign.transitions.send_back.to". List items are numbered
	// from 1, as in "timers.legal.within.2.when". The number may be omitted if a list has only one item. For a
	// transition that the file declares for all states, the path starts with "everywhere".
	//
	// The path may name a key that is missing from the file. To find a line number, use the longest prefix that exists.
	Path    string
	Args    []string // values for {0}, {1}, … in the message; some have the form "Vietnamese | English"
	Warning bool
	Hint    i18n.Text // optional advice, mostly added by the parser
}

// String returns the path, the code and the English message.
func (f Diagnostic) String() string { return f.Path + ": " + f.Code + " " + f.Text().EN }

// hasErrors reports whether diags contains anything other than warnings.
func hasErrors(diags []Diagnostic) bool {
	return slices.ContainsFunc(diags, func(f Diagnostic) bool { return !f.Warning })
}

// sortDiagnostics sorts diags in place by path, code and arguments, and returns the slice without duplicates.
func sortDiagnostics(diags []Diagnostic) []Diagnostic {
	compare := func(a, b Diagnostic) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Code, b.Code), slices.Compare(a.Args, b.Args))
	}
	slices.SortStableFunc(diags, compare)
	return slices.CompactFunc(diags, func(a, b Diagnostic) bool { return compare(a, b) == 0 })
}

// messages holds the message of each diagnostic, in the form "problem; remedy". The key is the diagnostic's Code,
// optionally followed by a space and its Cause. {0}, {1}, … stand for its Args.
var messages = map[string]i18n.Text{
	"C00":              i18n.T("invalid YAML: “{0}”; correct it"),
	"C00 icalendar":    i18n.T("this is an iCalendar file, not YAML; make a calendar from its holidays"),
	"C01":              i18n.T("unknown key “{0}”; correct or remove it"),
	"C01 language":     i18n.T("this program reads version 1 of the procedure language, not “{0}”; write language: 1"),
	"C02":              i18n.T("key “{0}” appears twice; keep one"),
	"C03 state":        i18n.T("there is no state “{0}”; declare it or correct the name"),
	"C03 timer":        i18n.T("there is no timer “{0}”; declare it or correct the name"),
	"C03 class":        i18n.T("there is no class “{0}”; declare it or correct the name"),
	"C03 field":        i18n.T("there is no field “{0}”; declare it or correct the name"),
	"C03 role":         i18n.T("there is no role “{0}”; declare it or correct the name"),
	"C03 owner":        i18n.T("“{0}” is not a role, so it cannot own a state; set owner to one of the office's roles, and write waits_for: {0}"),
	"C03 restarts":     i18n.T("“{0}” is a state, but restarts lists transitions; name the transitions that lead to that state"),
	"C03 event":        i18n.T("there is no event “{0}”; declare it or correct the name"),
	"C03 need":         i18n.T("there is no document or field “{0}”; declare it or correct the name"),
	"C03":              i18n.T("there is no “{0}”; declare it or correct the name"),
	"C04":              i18n.T("“{0}” is missing or not a valid value here; expected {1}"),
	"C04 missing":      i18n.T("“{0}” is missing; expected {1}"),
	"C04 invalid":      i18n.T("“{0}” is not valid here; expected {1}"),
	"C05":              i18n.T("this is not valid text; write “Vietnamese | English”, or one text for both"),
	"C05 untitled":     i18n.T("the title is missing; add one, as in title: Grant the permit"),
	"C05 titles":       i18n.T("this event already has a title; keep only one"),
	"C06 final":        i18n.T("a state with an outcome is final and cannot have owner, duty, within or transitions; remove them, or remove the outcome"),
	"C06":              i18n.T("this open state lacks {0}; add what it lacks, or add an outcome if the case ends here"),
	"C07 task":         i18n.T("a task needs a time limit; say how long the program may take"),
	"C07 office":       i18n.T("another office works in this state, but it has no time limit; add a limit"),
	"C07":              i18n.T("the owner works in this state, but it has no time limit; add a limit, or waits_for"),
	"C08":              i18n.T("this state cannot be reached from open; connect or remove it"),
	"C09":              i18n.T("a case can get stuck here; add a transition that leads towards a final state and is always possible"),
	"C10 reserved":     i18n.T("this name is reserved; choose another"),
	"C10 key":          i18n.T("this name is reserved for an input that every command has; rename the field or document"),
	"C10 derived":      i18n.T("names with -- are reserved for requests; choose another"),
	"C10":              i18n.T("this name is used twice; choose another"),
	"C11":              i18n.T("this transition leads back to the same state; if the case should stay in the state, omit the key to"),
	"C12":              i18n.T("this event is declared both in this state and under everywhere; add this state to the except list under everywhere"),
	"C13 refuse":       i18n.T("a branch that refuses cannot have a destination or other keys; keep only refuse and when"),
	"C13 to":           i18n.T("a transition cannot have both choose and to; remove one of these keys"),
	"C13 few":          i18n.T("choose needs at least two branches; add another, or use to"),
	"C13":              i18n.T("the last branch is the default and must not have the key when, but every other branch needs it; reorder the branches, or correct their conditions"),
	"C14 open":         i18n.T("the transition that opens a case cannot have after, not_by, at_most, sends_back, extends or suspends, because nothing comes before it; remove the key"),
	"C14":              i18n.T("an automatic transition (one with after) has no actor, so it cannot have by, not_by, needs, at_most, refuse, sends_back or extends; remove the key"),
	"C15":              i18n.T("the last item in a list of limits is the default and must have no guard, and every other item needs a guard; reorder the items"),
	"C16 children":     i18n.T("this transition waits for child cases, but none is opened before it; open a child case, or remove the key after"),
	"C16 timer":        i18n.T("this transition waits for a timer that never runs in this state; correct the key after, or the timer"),
	"C16":              i18n.T("this transition waits for the state's time limit to expire, but the state has none; add the key within"),
	"C17":              i18n.T("automatic transitions form the endless loop “{0}”; let a person take one of them"),
	"C18":              i18n.T("invalid condition: “{0}”; correct it"),
	"C18 formula":      i18n.T("invalid formula: “{0}”; correct it"),
	"C18 function":     i18n.T("there is no function “{0}”; a formula can calculate with sum, min, max, floor, ceil, days, months, years, add_days, add_months, end_of_month, year, month and due, and its result is rounded by itself"),
	"C19 formula":      i18n.T("a formula may have at most 400 characters; move a part of it into a computed field of its own"),
	"C19 nested":       i18n.T("all, exists, map and filter cannot be nested; move the inner one into a computed field"),
	"C19":              i18n.T("a condition may have at most 400 characters; simplify it"),
	"C20":              i18n.T("“{0}” is personal data, so no condition or limit may depend on it; use another field"),
	"C21 limit":        i18n.T("this time limit depends on the field “{0}”, which on path “{1}” may have no value when the timer starts; add the field to the needs of an earlier transition. If the value is known only later, add time with the key extends in the transition that supplies it"),
	"C21 column":       i18n.T("an item may have no value for “{0}”, because the column is optional or the office's; test it with has(), or make every item have it"),
	"C21":              i18n.T("on path “{1}”, the field “{0}” may have no value yet; add it to the needs of an earlier transition, or test it with has()"),
	"C22":              i18n.T("“{0}” is not a value of “{1}”; correct it"),
	"C23":              i18n.T("not_by names the event “{0}”, which cannot happen before this transition; correct or remove the name"),
	"C24 never":        i18n.T("this timer never starts; correct its starts key"),
	"C24 leaves":       i18n.T("the transition “{0}” can leave its state, so it cannot start a timer; under starts, name the state that it leads to instead"),
	"C24":              i18n.T("this timer starts in a state in which it stops or pauses; correct starts, stops or paused_in"),
	"C25":              i18n.T("this timer pauses in the state “{0}”, where an office is working on the case; list only waiting states under paused_in"),
	"C25 until":        i18n.T("a timer that runs until a date, or counts back from one, cannot pause, because a pause would not move the date; remove paused_in, or count forwards, as in “12 weeks from FIELD”"),
	"C26 until":        i18n.T("a time limit with until or before ends on a fixed date, and cannot be extended; to change the date, put its field in needs instead of using extends"),
	"C26":              i18n.T("an extension must use the same kind of unit as its limit (working days, days, hours …); change the unit"),
	"C27":              i18n.T("a transition that suspends the case stays in its state, so it cannot have the key to or after; remove the key"),
	"C28":              i18n.T("a case could go round the loop “{0}” unchecked, because the loop has no sends_back, at_most or waiting state; mark the transition that goes back with sends_back, or limit it with at_most"),
	"C29 stays":        i18n.T("this transition stays in its state, so it does not send the case back; remove sends_back, or add the key to"),
	"C29":              i18n.T("this transition is not a return, because the case can never get back here from the target state; remove sends_back"),
	"C30 unmarked":     i18n.T("loop_policy counts returns, but no transition is marked as a return; mark one with sends_back, or remove loop_policy"),
	"C30":              i18n.T("loop_policy needs a maximum (at_most) and a refusal message (refuse); add both"),
	"C31":              i18n.T("child cases are opened here, but no later transition waits for them; add a transition with after: all children"),
	"C32":              i18n.T("a state may have only one transition with by: parent, which must lead to a final state and cannot have needs, when, at_most or not_by; correct the transition"),
	"C33 lacks":        i18n.T("a supplement request must say which documents are missing; add lacks to needs"),
	"C33 date":         i18n.T("an apology must promise exactly one new date; put one date field in needs"),
	"C33":              i18n.T("a refusal, supplement request or apology must give grounds; add reason or a document to needs"),
	"C34 missing":      i18n.T("there is no valid procedure “{0}”; correct the name, or put its file in the same folder"),
	"C34 itself":       i18n.T("procedure “{0}” would open this one again, in an endless loop; correct opens"),
	"C34 parent":       i18n.T("procedure “{0}” cannot be opened by another case; add parent to open.by in its file"),
	"C34 confidential": i18n.T("only one of this procedure and “{0}” is confidential, so the other would reveal its cases; set confidential in both or in neither"),
	"C34 recall":       i18n.T("procedure “{0}” would go on after its item is changed or removed; give it a transition with by: parent that leads to a state with outcome: cancelled"),
	"C34 returns":      i18n.T("a value returned by the child procedure “{0}” is not one of its fields, or has a different type; correct the key returns"),
	"C34 incomplete":   i18n.T("a child case needs a procedure, or at and within if it is an opinion; add the missing keys"),
	"C34 written":      i18n.T("the keys within, warn_at and silence apply only to a request for an opinion, which has no procedure; remove them, or remove the key procedure"),
	"C34 opinion":      i18n.T("an opinion returns no values; remove returns, or write a procedure for this child case"),
	"C34 differs":      i18n.T("another state asks for the opinion “{0}” in a different way; give both the same at, within, warn_at, silence and with, or rename one"),
	"C34 no answer":    i18n.T("the other office has no transition to take; add a transition with by: holder that leaves this state"),
	"C34 refusable":    i18n.T("another office takes this transition, so it cannot have when, at_most or refuse; remove the key"),
	"C34 asks":         i18n.T("a transition taken by another office cannot ask the applicant for documents or extend a time limit; remove lacks or extends, and let that office return the case instead"),
	"C34":              i18n.T("a value that the child procedure “{0}” needs to open a case is not passed, or has a different type; correct the key with"),
	"C35":              i18n.T("the steps on path “{0}” add up to “{1}”, but timer “{2}” allows only “{3}”; the timer's limit still applies, so shorten a step if you can"),
	"C36":              i18n.T("this item is declared, but nothing in the procedure uses it; remove it"),
	"C37":              i18n.T("timer “{0}” keeps running in state “{1}”, which has no time limit; pause or stop the timer there, or give the state a limit"),
	"C38":              i18n.T("YAML parsers read this value in different ways; write it unambiguously"),
	"C38 anchor":       i18n.T("YAML anchors, aliases and tags are not supported"),
	"C38 key":          i18n.T("a key must be a single word"),
	"C38 encoding":     i18n.T("the file is not in UTF-8"),
	"C38 directive":    i18n.T("YAML directives are not supported"),
	"C38 document":     i18n.T("a file may contain only one YAML document"),
	"C40":              i18n.T("{0} version {1} is already published with different content; set version: {2}, or choose another name if this is a different procedure"),
	"C41":              i18n.T("timer “{0}” stops in state “{1}”, where an office still works and no other timer runs; stop the timer in a later state"),
	"C42":              i18n.T("the procedures in “{0}” each require another's result first, so an applicant with none of these documents can never get one (an error in the catalogue, not of an office); remove the document from one procedure, or name another procedure that issues it"),
	"C43":              i18n.T("procedure “{0}” is not in this catalogue, so there is no way to check whether it requires this one's result first; correct the name, or put its file in the same folder"),
	"C44":              i18n.T("“{0}” has no national status, but other states do; give one to every state or to none"),
	"C45":              i18n.T("state “{0}” needs exactly one transition that continues the case once the requested documents are supplied; add that transition, or remove the extra ones. If the state does not wait for documents, remove “after: supplied”"),
	"C46":              i18n.T("this time limit is fixed when its timer starts, so the field “{0}” cannot change it when the transition “{1}” supplies that field later; to add time, use the key extends in that transition"),
	"C47":              i18n.T("the owner of state “{0}” is charged for the time there, but cannot move the case on, because only an automatic transition does so; add waits_for, or the owner may be late in every case"),
	"C48":              i18n.T("the program that does task “{0}” has no transition to take; add by: program to a transition of this state"),
	"C48 state":        i18n.T("a program takes this transition, but state “{0}” has no task for a program; give the state a task, or let somebody else take the transition"),
	"C48 transition":   i18n.T("a transition that a program takes must leave the state, and cannot be a return; add the key to, and remove sends_back"),
	"C48 waits":        i18n.T("a state with a task can wait only for its program, or for the applicant to pay; remove the key opens, and any waits_for that names something else"),
	"C48 payment":      i18n.T("an applicant cannot confirm their own payment; remove applicant from by"),
	"C96":              i18n.T("only a task that a program performs can fail, and state “{0}” has none; give the state a task that is not a payment, or remove attempts and after: failure"),
	"C96 attempts":     i18n.T("nothing says where a case goes when the attempts are used up; add a transition with after: failure"),
	"C96 retry_after":  i18n.T("only a task that a program performs is tried again, and state “{0}” has none; give the state a task that is not a payment, or remove retry_after"),
	"C97":              i18n.T("a transition with after: failure must always leave the state; add the key to, and remove when"),
	"C97 second":       i18n.T("“{0}” already has after: failure in this state; keep one such transition, and use choose if it has several destinations"),
	"C49":              i18n.T("if the program never answers, a case stays in “{0}” forever; add a transition with after: expiry, or one that an officer can take"),
	"C61":              i18n.T("the condition for requesting an opinion must not use “visits”, because the opinion stops being required once the condition is false; remove “visits” (a second round already asks only the offices that must answer)"),
	"C70":              i18n.T("a time limit depends on the field “{0}”, which an applicant can fill in; add by: office to the field, or by: applicant if the applicant is meant to choose"),
	"C70 office":       i18n.T("an applicant can take this transition, but may not supply “{0}”, which the transition needs; make that input optional, or ask for it in a transition that the office takes"),
	"C70 returned":     i18n.T("a time limit depends on the field “{0}”, whose value an applicant can supply in a child case; add by: office or by: applicant to the child case's field"),
	"C71":              i18n.T("this transition adds the document “{0}” and then waits for the applicant, who cannot see that document; to show it to the applicant, list it under the key issues. If the document is internal, add it in an earlier transition"),
	"C72":              i18n.T("“as {0}” gives this step the timer's whole limit again, so a case can be late although no step is late; write “rest of the total”, or give the step its own limit"),
	"C72 own":          i18n.T("“as {0}” gives this step the timer's whole limit again, so a case can be late although no step is late; give the step its own limit"),
	"C73":              i18n.T("due_at and roll_forward do not apply to a limit that ends at an exact time; remove them, or count in days"),
	"C73 before":       i18n.T("a limit that is counted back never moves off a day off, because less time would then be left; remove roll_forward"),
	"C74":              i18n.T("the applicant's name is not asked for when a case is opened; declare the field applicant_name with “type: string” and “personal: true”, and list it under needs if the file has that key (only a file without fields gets this field automatically)"),
	"C75":              i18n.T("one person with both roles can do the step “{0}” and then decide the case; add “not_by: {1}” to the deciding step"),
	"C76":              i18n.T("“{0}” under starts never has an effect, because starts applies only to a timer that is not running or paused; to make the timer count from zero, list the transition under restarts instead"),
	"C76 restarts":     i18n.T("“{0}” under restarts never has an effect, because the timer is not active before that transition, or stops with it; remove it, or use starts to start a timer that is not active"),
	"C77":              i18n.T("an internal procedure cannot be opened by an applicant, issue a receipt or wait for an applicant; remove the key internal"),
	"C78":              i18n.T("a fee cannot be negative; enter an amount such as 50000, or describe the fee in words"),
	"C79":              i18n.T("nobody can move the case on from state “{0}” until the period “{1}” has expired, but the step's time limit runs meanwhile; replace the condition with an earlier state that has “waits_for: date”, the period as its time limit, and a transition “after: expiry”"),
	"C80":              i18n.T("not_counting applies only to a limit that counts days, working days, weeks, months or years forwards, and not to another office's limit; remove it, or change the limit"),
	"C81":              i18n.T("the field “{0}” has no time of day, so hours cannot be counted from it; count in days, or give the field the type instant"),
	"C82":              i18n.T("the timer “{0}” is itself counted back from a timer; count back from a timer that has a date of its own"),
	"C84":              i18n.T("a field of this type cannot be computed; use integer, money, decimal, boolean, enum or date"),
	"C84 key":          i18n.T("a field that is personal, is filled in by the applicant or records a payment cannot be computed; remove the formula, or the key personal or by"),
	"C84 enum":         i18n.T("the formula must give one of the field's values; write each in quotes, as in data.area > 100 ? 'large' : 'small'"),
	"C84 required":     i18n.T("nobody can enter “{0}” once its formula gives it a value; remove it from needs, or make it optional with “?”"),
	"C85":              i18n.T("the formula reads its own result, by way of “{0}”; compute it from other fields"),
	"C86":              i18n.T("“{0}” is personal data, which only a formula of type boolean or enum may read; compute such a field first, and read that here"),
	"C86 history":      i18n.T("a formula that reads personal data may depend only on fields and on “received”; test timers, counts and classes in a condition or in another formula"),
	"C86 office":       i18n.T("a formula that reads personal data cannot depend on “{0}”, which another office enters in state “{1}”; enter it in one of this office's own steps"),
	"C87":              i18n.T("the fee mentions the amount {0}, but the formula of fee_due does not, so receipts would show another fee; change the formula, or remove the key computed"),
	"C90":              i18n.T("a transition that repeats can only remind, so it cannot have the key to, start or restart a timer, or issue anything but a notice; remove that, or remove the word “every”"),
	"C91":              i18n.T("the child cases “{0}” and “{1}” can be open at the same time, and both return a value into the field “{2}”, so the later answer replaces the earlier; give each its own field"),
	"C91 typed":        i18n.T("the transition “{1}” can fill in the field “{2}” while the child case “{0}” is still open, whose answer would then replace that value; use two fields"),
	"C92":              i18n.T("the child case “{0}” can be opened again, and then end in “{1}” without a value for “{2}”, so a condition would read the earlier answer; make the child's procedure require the value, or test children.{0}.state first"),
	"C93":              i18n.T("nothing in the procedure “{0}” fills in its field “{1}”, so no value is ever returned; add the field to the needs of one of its transitions"),
	"C94":              i18n.T("this transition never happens, because “{0}” always takes the case out of the state first; shorten its time, or remove it"),
	"C94 before":       i18n.T("this warning is never given, because the time limit is no longer than the warning's own time; shorten that time"),
	"C94 after":        i18n.T("this reminder is never given, because the case always moves on as soon as its time limit expires; warn before the due date instead"),
	"C94 retry_after":  i18n.T("the task never gets all its attempts, because “{0}” always takes the case out of the state first; shorten retry_after, allow fewer attempts, or give the state more time"),
	"C94 one attempt":  i18n.T("this delay never applies, because the task has only one attempt; allow more attempts, or remove retry_after"),
	"C95":              i18n.T("“{0}” and “{1}” can be triggered at the same moment, and the alphabetical order of their names then decides where the case goes; write one transition with choose"),
	"C98":              i18n.T("the field “{0}” seems to be about a person; write “personal: true”, so that its values can be erased and stay out of audit copies, or “personal: false” to keep them in the journal for good"),
	"C99":              i18n.T("{0} can be read in two ways; write {1} if you mean thousands, or {2} if you mean decimals"),
	"C101":             i18n.T("not_counting leaves out every day of the year, so the limit would never end; write a range from its first day to its last, as in 24 December to 1 January"),
	"C102":             i18n.T("no timer has started when a case is opened, so “{0}” is the same for every case; to test whether an application came in time, write a condition such as received <= due(data.learnt_on, '90 days')"),
	"C104":             i18n.T("the keys personal, search, pattern and values describe an item, not its list; move them under of"),
	"C104 key":         i18n.T("only a field of type list can have the key of, and only its columns can be optional; correct the type or remove the key"),
	"C104 column":      i18n.T("a column cannot be a list or be computed; give it a simple type"),
	"C104 single":      i18n.T("an item that is a single value cannot have optional or by; remove the key, or put by on the list"),
	"C105":             i18n.T("“{0}” is not a list; name a field of type list"),
	"C105 item":        i18n.T("an item has no “{0}”; write one of these: {1}"),
	"C105 cell":        i18n.T("“{0}” cannot be used here; name the whole list, or use item in a child case with for_each"),
	"C105 returns":     i18n.T("a child case with for_each can return values only into its item, and no child case can return a whole list; return into a column, as in item.hazards"),
	"C105 office":      i18n.T("a child case cannot return the value that chooses its office; return it into another column"),
	"L01":              i18n.T("documents can be requested more than once, but all defects must be listed in one notice (Decree 309/2026/NĐ-CP, art. 9); use one event with at_most: 1, or give the reason under legal.differs.one_supplement"),
	"L02":              i18n.T("timer “{0}” does not warn officers in time to send an apology, which must be sent at least a day before the due date (Decree 61/2018/NĐ-CP, art. 19(9)); set warn_at to “1 working day before” or earlier, or give the reason under legal.differs.timely_apology"),
	"L03":              i18n.T("a new date can be promised more than once, but only once is allowed (Decree 61/2018/NĐ-CP, art. 19(9)); apologise in one event with at_most: 1, or give the reason under legal.differs.one_new_date"),
}

// tooManyPaths is the warning given when a procedure has too many paths to check that each fits within a timer's limit.
// It replaces the usual message of diagnostic C35. Its only argument is the timer's name.
var tooManyPaths = i18n.T("the paths under timer “{0}” have more than 100000 steps, so their duration was not checked; simplify the loops")

// bilingualArgs marks, by code and index, the arguments of diagnostics that may have the form "Vietnamese | English".
// Only the reader's language is shown for those. Other arguments are quotations from the file, and are shown unchanged.
var bilingualArgs = map[string]map[int]bool{
	"C00": {0: true},
	"C04": {1: true},
	"C18": {0: true},
	"C35": {0: true, 1: true, 3: true},
}

// Text returns the diagnostic's message, which states the problem and how to fix it. The message includes the Hint, but
// not the Code or the Path. An unknown Code has an empty message.
func (f Diagnostic) Text() i18n.Text {
	message, ok := messages[f.Code+" "+f.Cause]
	if !ok {
		message = messages[f.Code]
	}
	if f.Code == "C35" && len(f.Args) == 1 {
		message = tooManyPaths
	}

	text := f.fill(message)
	if !f.Hint.IsZero() {
		text = i18n.T("%s (%s)", text, f.Hint)
	}
	return text
}

// fill replaces {0}, {1}, … in message with the elements of f.Args.
func (f Diagnostic) fill(message i18n.Text) i18n.Text {
	return i18n.Compose(func(in func(i18n.Text) string) string {
		var replacements []string
		for i, arg := range f.Args {
			if t, ok := i18n.Parse(arg); ok && bilingualArgs[f.Code][i] {
				arg = in(t)
			}
			replacements = append(replacements, "{"+strconv.Itoa(i)+"}", arg)
		}
		return strings.NewReplacer(replacements...).Replace(in(message))
	})
}
