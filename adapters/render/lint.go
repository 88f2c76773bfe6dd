package render

import (
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

// lintText formats the errors and warnings from checking source files, one per line as a compiler does, followed by the
// totals. If a file has the same message several times, the further places follow the first one.
func lintText(l admin.Lint, lang i18n.Lang) string {
	p := NewPrinter(lang)
	for _, f := range l.Files {
		for _, same := range groupDiagnostics(f.Diagnostics) {
			p.Line("%s", same[0].In(lang))
			for _, next := range same[1:] {
				p.Line("  %s", i18n.Sanitise(p.Tr("also at %d:%d %s", next.Line, next.Col, next.Path)))
			}
		}
	}
	p.Line("%s, %s, %s", p.Tr("%d {file|files}", len(l.Files)), p.Tr("%d {error|errors}", l.Errors),
		p.Tr("%d {warning|warnings}", l.Warnings))
	return p.String()
}

// groupDiagnostics puts together the diagnostics that differ only in their places, in the order of their first places.
func groupDiagnostics(all []admin.Diagnostic) (groups [][]admin.Diagnostic) {
	indexOf := map[[3]string]int{}
	for _, next := range all {
		key := [3]string{next.File, next.Code, next.Text.EN}
		if _, isKnown := indexOf[key]; !isKnown {
			indexOf[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[indexOf[key]] = append(groups[indexOf[key]], next)
	}
	return groups
}
