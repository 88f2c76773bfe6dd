package source

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// This file reads one step of a short file, and the times that steps and the total have.

// stepDecoder decodes one step, and fills in what its keys leave to be understood.
func (s *shortForm) stepDecoder(row *step, name string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		// The meaning of within depends on waits_for, which may come later in the file.
		row.state.WaitsFor = procedure.WaitsFor(n.get("waits_for").String())
		row.times = timesByClass{}
		s.stepKeys(row, name).decode(r, n, path)

		switch {
		// By default, the desk follows up a wait for the applicant or for a date, and the total does not count it.
		// "pauses: false" makes it count, unless within has said that it does not.
		case row.isWait():
			row.state.Owner = cmp.Or(row.state.Owner, deskRole)
			row.pauses = row.pauses || !n.hasKey("pauses")
		// "waits_for: agency" is another way to write the key at, and Compile rejects a state that has both. An office
		// that is only implied in this way need not be declared in the file.
		case row.state.WaitsFor == procedure.WaitsForAgency:
			row.state.At = cmp.Or(row.state.At, officeOfOwner(row.state.Owner))
			row.state.WaitsFor = ""
			row.impliesOffice = !n.hasKey("at")
		}
		if row.isAtOffice() { // the owner is then a role in that office, by default an officer
			row.state.Owner = cmp.Or(row.state.Owner, officerRole)
		}

		// The step that issues a document accepts its file, which also keeps it out of the opening's default needs.
		row.transition.Needs = withOptional(row.transition.Needs, row.issues...)
	})
}

// officeOfOwner returns the office that "waits_for: agency" means in a step: the body of its owner, or else an owner
// that the file has named itself. A bare rank or the desk names no office, and gives the standard role agency.
func officeOfOwner(owner string) string {
	role, body := procedure.SplitRole(owner)
	switch {
	case body != "":
		return body
	case role == "" || role == deskRole || procedure.IsRank(role):
		return agencyRole
	}
	return role
}

// stepKeys returns the keys of one step.
func (s *shortForm) stepKeys(row *step, name string) mapping {
	row.state.Name = name
	return mapping{
		key("title", text(&row.state.Title)),
		key("at", word(&row.state.At)),
		key("owner", word(&row.state.Owner)),
		required("duty", text(&row.state.Duty)),
		key("within", decodeFunc(func(r *reader, n *node, path string) {
			// Published tables write "Không tính thời gian" (the time is not counted) in place of a limit. That means
			// the same as "pauses: true".
			if strings.EqualFold(n.text, notCounted.VI) {
				row.pauses = true
				return
			}
			row.times[anyClass] = s.rowTime(r, row, n, path, wantReason)
		})),
		key("within_in", decodeFunc(func(r *reader, n *node, path string) {
			r.entries(n, path, func(class string, v *node, at string) {
				row.times.set(r, class, at, s.rowTime(r, row, v, at, wantLimit))
			})
		})),
		key("waits_for", word(&row.state.WaitsFor)),
		key("pauses", decodeFunc(func(r *reader, n *node, path string) {
			if r.boolean(n, path) { // false must not undo what within has set
				row.pauses = true
			}
		})),
		key("event", word(&row.transition.Event)),
		key("needs", with(&row.transition.Needs, (*reader).needs)),
		key("issues", decodeFunc(func(r *reader, n *node, path string) { row.issues = []string{r.name(n, path)} })),
		key("not_by", words(&row.transition.NotBy)),
		key("back_to", word(&row.backTo)),
		key("written", text(&row.written)),
		key("decides", boolean(&row.decides)),
	}
}

// set records the time that an entry of within_in, at path, gives a class. A reason in place of a limit is reported.
func (t timesByClass) set(r *reader, class, path string, time procedure.BudgetDef) {
	switch {
	case class == anyClass: // an empty key must not replace the value of within
		r.addError("C04", path, "within_in", wantWord)
	case !time.Reason.IsZero():
		r.addError("C04", path, excerpt(time.Reason.VI), wantLimit)
	default:
		t[class] = time
	}
}

// rowTime reads a time of a step. want is as for [reader.allowance].
//
// Tables leave out "làm việc" (working). It is understood after "giờ" (hours) and "phút" (minutes), and after "ngày"
// (days) under a total in working time, except in a wait, whose days are calendar days.
//
//i18n:keep vocabulary
func (s *shortForm) rowTime(r *reader, row *step, n *node, path, want string) procedure.BudgetDef {
	_, unit, _ := strings.Cut(strings.ToLower(n.text), " ")
	meansWorkingDays := unit == "ngày" && isWorkingTime(s.total[anyClass]) && !row.isWait()
	if unit == "giờ" || unit == "phút" || meansWorkingDays {
		n = inWorkingTime(n)
	}
	time := r.budget(n, path, want)

	// The hours of a row are office hours in any language.
	isInMinutes := len(time.Limits) == 1 && time.Limits[0].Limit.Unit == calendar.Minute
	if isInMinutes && !daysOrWeeks.MatchString(n.text) {
		time.Limits[0].Limit.Unit = calendar.WorkingMinute
	}
	return time
}

//i18n:keep vocabulary
var daysOrWeeks = regexp.MustCompile(`(?i)day|week|ngày|tuần`)

// isWorkingTime reports whether the first limit of an allowance is counted in working time.
func isWorkingTime(a procedure.BudgetDef) bool {
	return len(a.Limits) > 0 && a.Limits[0].Limit.Unit.IsWorkingTime()
}

// totalInOfficeHours makes a total in "giờ" (hours) mean office hours, as it does in a step.
//
//i18n:keep vocabulary
func totalInOfficeHours(n *node) *node {
	if strings.HasSuffix(strings.ToLower(n.text), " giờ") {
		return inWorkingTime(n)
	}
	return n
}

// inWorkingTime returns a limit with "làm việc" (working) after it. It returns any other value as it is.
//
//i18n:keep vocabulary
func inWorkingTime(n *node) *node {
	completed := *n
	completed.text += " làm việc"
	if _, ok := parseLimit(completed.text); !ok || n.kind != textNode {
		return n
	}
	return &completed
}
