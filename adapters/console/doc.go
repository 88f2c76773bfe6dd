// Package console is what people see of motcua in a browser.
//
// [New] returns the signed-in console: the work of an officer by the time left, a case with
// its story and its official papers to print, the same case entry by entry, the reception that
// ends with a receipt, how the work of a district goes, and its procedures as roads, with an
// editor in which a new one is checked while it is written, and tried. [RenderMorning] writes what
// the daily lists of official systems tell as one file, which can be opened, printed and sent
// on without anything beside it; it names no citizen.
//
// A page loads nothing from elsewhere, and its policy forbids it to. It works without
// scripts. What it says comes from the engine and its views; the package has no rules, and
// no word that decides whether somebody is to blame.
//
//	h, err := console.New(eng, console.Config{Access: people, Caller: httpapi.Caller})
//	err = console.RenderMorning(file, m, i18n.VI)
package console
