package procedure

import (
	"cmp"

	"github.com/motcua/motcua/engine/i18n"
)

// keywords holds the display names of outcomes and of the keywords of procedure files.
var keywords = map[string]i18n.Text{
	"holder":             i18n.T("the assignee"),
	"applicant":          i18n.T("the applicant"),
	"parent":             i18n.T("the parent case"),
	"program":            i18n.T("a program"),
	"agency":             i18n.T("another agency"),
	"child":              i18n.T("child cases"),
	"date":               i18n.T("a date"),
	"visit":              i18n.T("this step's time limit"),
	"reason":             i18n.T("the reason"),
	"lacks":              i18n.T("the missing documents"),
	"receipt":            i18n.T("receipt"),
	"supplement_request": i18n.T("supplement request"),
	"refusal":            i18n.T("refusal"),
	"apology":            i18n.T("apology with a new date"),
	"notice":             i18n.T("notice"),
	"result":             i18n.T("result"),
	"done":               i18n.T("done"),
	"refused":            i18n.T("refused"),
	"withdrawn":          i18n.T("withdrawn"),
	"lapsed":             i18n.T("lapsed"),
	"transferred":        i18n.T("transferred"),
	"cancelled":          i18n.T("cancelled"),
	"auditor":            i18n.T("Auditor"),
	"list_reader":        i18n.T("List reader"),
	"administrator":      i18n.T("Administrator"),

	// These roles need built-in titles, because a district can give them to its staff before it runs any procedure that
	// declares them.
	"one_stop":  i18n.T("One-stop desk"),
	"reception": i18n.T("Citizen reception"),
	"inspector": i18n.T("Verifying office"),
	"decider":   i18n.T("Chairman of the People's Committee"),
}

// Keyword returns the display text for a built-in word of the procedure language, such as "supplement request" for
// "supplement_request". It knows the outcomes, standard documents, built-in actors, staff ranks and common roles. Any
// other word is returned unchanged.
func Keyword(name string) i18n.Text {
	for _, rank := range Ranks {
		if rank.Name == name {
			return rank.Title
		}
	}
	return cmp.Or(keywords[name], i18n.Verbatim(name))
}
