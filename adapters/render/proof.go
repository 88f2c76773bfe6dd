package render

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// ProofFile describes the file to which a proof was written.
type ProofFile struct {
	File    string `json:"file"`
	Number  string `json:"number"`
	Entries int    `json:"entries"`
	Values  int    `json:"values"` // personal values that it discloses
}

// proofFileText returns one line.
func proofFileText(f ProofFile, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", p.Say("%s: case %s, %s, %s", f.File, f.Number,
		p.Say("%d {entry|entries}", f.Entries), p.Say("%d {personal value|personal values}", f.Values)))
	return p.String()
}

// proofCheckText returns what the proof shows and what it does not, or why it fails.
func proofCheckText(v view.ProofCheck, lang i18n.Lang) string {
	p := NewPrinter(lang)
	if !v.OK {
		p.Line("%s", p.Say("MISMATCH: %s", v.Message.In(lang)))
		return p.String()
	}
	p.Line("%s", p.Say("Proved: a seal of %s covers the following %s of case %s.",
		v.District, p.Say("short::%d {entry|entries}", len(v.Entries)), v.Number))
	c := v.Case[lang.Known()]
	p.writeProvedCase(&c)
	p.Line("%s", p.Say("Journal:"))
	for i := range c.Journal {
		p.writeJournal(c.Journal[i:i+1], v.Zone)
		for name, value := range sortedByKey(v.Entries[i].Values) {
			p.Line("         %s: %q", c.Titles[name], value)
		}
	}
	p.Line("")
	if v.Received != nil {
		p.Line("%s", p.Say("The witness received this seal at %s.", view.FormatTime(*v.Received, v.Zone)))
	} else {
		p.Line("%s", p.Say("Anyone can make a seal. Trust this seal only if a witness also has it, or knows its key:"))
		p.Line("  %d %s\n  %s", v.Size, v.Root, v.Key)
	}
	if v.AfterRestore {
		p.Line("%s", p.Say("Note: this seal is from after a restore. These entries may differ from those that were sealed before it."))
	}
	p.Line("%s", p.Say("A proof does not show that the case has no later entries."))
	return p.String()
}

// writeProvedCase writes the head of a case as caseDetailText does, with the length and legal basis of each time limit.
func (p *Printer) writeProvedCase(c *view.ProvedCase) {
	p.Line("%s", p.Say("\n%s — %s, version %d, as of %s", c.Number, c.Title, c.Version, view.FormatTime(c.At, c.Zone)))
	rows := append(p.summaryRows(&c.Case), []string{p.Say("Received:"), view.FormatTime(*c.Received, c.Zone)})
	basis := func(provisions []string) {
		for i, provision := range provisions {
			rows = append(rows, []string{textIf(i == 0, p.Say("Legal basis:")), provision})
		}
	}
	for _, k := range c.Limits {
		text := textIf(k.Length != "", k.Length+" ") + p.Say("from ") + view.FormatTime(k.Started, c.Zone)
		if k.Due != nil {
			text += p.Say("; due ") + view.FormatDue(*k.Due, c.Zone)
		}
		if k.First != nil && (k.Due == nil || !k.First.Equal(*k.Due)) {
			text += p.Say("; first due ") + view.FormatDue(*k.First, c.Zone)
		}
		if k.Stopped != nil {
			text += p.Say("; stopped ") + view.FormatTime(*k.Stopped, c.Zone)
		}
		text += textIf(k.Paused, p.Say("; paused")) + textIf(k.Overdue, p.Say(" — overdue"))
		rows = append(rows, []string{p.Say("Limit:"), k.Title + ": " + text})
		basis(k.Basis)
	}
	if !slices.ContainsFunc(c.Limits, func(k view.ProvedLimit) bool { return len(k.Basis) > 0 }) {
		basis(c.Basis)
	}
	p.Table("", 2, rows...)
	if !c.HasTexts {
		p.Line("%s", p.Say("This file lacks the texts of the procedure, so it shows no titles and no legal basis."))
	}
	p.writeHolderTimes(&c.CaseDetail)
}
