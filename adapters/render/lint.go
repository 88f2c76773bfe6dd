package render

import (
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

// lintText formats the errors and warnings from checking source files, one per line as a compiler does, followed by the
// totals.
func lintText(l admin.Lint, lang i18n.Lang) string {
	p := NewPrinter(lang)
	for _, f := range l.Files {
		for _, x := range f.Diagnostics {
			p.Line("%s", x.In(lang))
		}
	}
	p.Line("%s, %s, %s", p.Tr("%d {file|files}", len(l.Files)), p.Tr("%d {error|errors}", l.Errors),
		p.Tr("%d {warning|warnings}", l.Warnings))
	return p.String()
}
