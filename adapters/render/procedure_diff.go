package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// procedureDiffText lists the differences, then counts the unchanged states, and ends with the look back.
func procedureDiffText(d view.ProcedureDiff, lang i18n.Lang) string {
	p := NewPrinter(lang)
	name := func(v view.VersionRef) string {
		if v.Procedure != d.To.Procedure {
			return fmt.Sprintf("%s %d", v.Procedure, v.Version)
		}
		return p.Say("version %d", v.Version)
	}
	if d.From == nil {
		p.Line("%s, %s: %s", d.Title, name(d.To), p.Say("new; no earlier version is published"))
		return p.String()
	}
	p.Line("%s, %s → %s", d.Title, name(*d.From), name(d.To))
	for _, x := range d.Differences {
		switch x.Change {
		case view.DifferenceNew:
			p.Line("  %s: %s", p.Say("new"), x.Is)
		case view.DifferenceGone:
			p.Line("  %s: %s", p.Say("removed"), x.Was)
		default:
			p.Line("  %s", p.differenceSentence(&x))
		}
	}
	p.Line("  %s: %s", p.Say("unchanged"), p.Say("%d {step|steps}", d.SameSteps))
	if d.SameRules {
		p.Line("%s", p.Say("Cases are handled the same way."))
	}
	if d.LookBack != nil {
		p.WriteString("\n" + lookBackText(*d.LookBack, lang))
	}
	return p.String()
}

func (p *Printer) differenceSentence(x *view.Difference) string {
	if x.Of != "" && strings.HasSuffix(x.Path, ".title") {
		return p.Say("«%s» is now called «%s»", x.Was, x.Is)
	}
	was, is := withoutCommon(x.Was, x.Is)
	of := x.Of
	if x.What != "" && of != "" {
		of += ", " + x.What
	} else {
		of += x.What
	}
	if strings.HasSuffix(x.Path, ".not_by") { // "no longer" alone would hide that one person may now do both
		var parts []string
		if was != "" {
			parts = append(parts, p.Say("the person who did %s may now do this too", was))
		}
		if is != "" {
			parts = append(parts, p.Say("the person who did %s may no longer do this", is))
		}
		return x.Of + ": " + strings.Join(parts, "; ")
	}
	switch {
	case was == "":
		return of + ": " + p.Say("also ") + is
	case is == "":
		return of + ": " + p.Say("no longer ") + was
	}
	return of + ": " + is + p.Say(" instead of ") + was
}

// withoutCommon removes the items that two "; "-separated lists share. If they differ only in
// order, it returns both unchanged.
func withoutCommon(was, is string) (string, string) {
	a, b := strings.Split(was, "; "), strings.Split(is, "; ")
	without := func(list, other []string) string {
		return strings.Join(slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(other, s) }), "; ")
	}
	if x, y := without(a, b), without(b, a); x+y != "" {
		return x, y
	}
	return was, is
}
