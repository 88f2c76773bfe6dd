package render

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// epochText returns one line.
func epochText(e view.Epoch, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s: %s.", e.District, e.Message().In(lang))
	return p.String()
}

// epochsText returns one line for each epoch.
func epochsText(v view.Epochs, lang i18n.Lang) string {
	var b strings.Builder
	for _, e := range v.Epochs {
		b.WriteString(epochText(e, lang))
	}
	return b.String()
}
