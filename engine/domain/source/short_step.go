package source

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decodes the steps of a short-form procedure file, and the time limits of the steps and of the whole case.

// stepDecoder returns a decoder that reads the named step of a short-form procedure file into row. The decoder also
// applies defaults, such as making the front desk the owner of a step that waits for the applicant.
func (s *shortForm) stepDecoder(row *step, name string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		// Read the "waits_for" key first, because it affects the meaning of "within" but may come later in the file.
		row.state.WaitsFor = procedure.WaitsFor(n.get("waits_for").String())
		row.times = timesByClass{}
		s.stepKeys(row, name).decode(r, n, path)

		switch {
		// A wait for the applicant or for a date belongs to the front desk unless the file names an owner. It pauses
		// the case's timer unless the file says "pauses: false". If "within" says that the time is not counted, the
		// timer pauses regardless.
		case row.isWait():
			row.state.Owner = cmp.Or(row.state.Owner, deskRole)
			row.pauses = row.pauses || !n.hasKey("pauses")
		// The "at" key names another office that does the step. "waits_for: agency" also means that another office does
		// it. Convert that to "at", because Compile rejects a state that has both.
		case row.state.WaitsFor == procedure.WaitsForAgency:
			row.state.At = cmp.Or(row.state.At, officeOfOwner(row.state.Owner))
			row.state.WaitsFor = ""
			row.impliesOffice = !n.hasKey("at")
		}
		if row.isAtOffice() { // the owner is then a role in the other office, by default an officer
			row.state.Owner = cmp.Or(row.state.Owner, officerRole)
		}

		// If the step issues a document, let staff upload its file in this step. Otherwise the file would be required
		// when the case is opened, which is the default for a document that no step asks for.
		row.transition.Needs = withOptional(row.transition.Needs, row.issues...)
	})
}

// officeOfOwner guesses which outside office a step waits for, when the step says "waits_for: agency" but names no
// office. It takes the name from the step's owner. For example, "head@tax" gives "tax", and the custom role "police"
// gives "police". If the owner suggests no office, as with the front desk or a plain "head", the result is the
// predefined role "agency".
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

// stepKeys returns the YAML keys that a step may have in a short-form procedure file. Each key has a decoder that
// stores its value in the given step. stepKeys also sets the step's name.
func (s *shortForm) stepKeys(row *step, name string) mapping {
	row.state.Name = name
	return mapping{
		key("title", text(&row.state.Title)),
		key("at", word(&row.state.At)),
		key("owner", word(&row.state.Owner)),
		required("duty", text(&row.state.Duty)),
		key("within", decodeFunc(func(r *reader, n *node, path string) {
			// Official tables write "Không tính thời gian" (the time is not counted) in place of a limit. Treat that as
			// "pauses: true".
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
			if r.boolean(n, path) { // false must not undo a pause that within has set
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

// set stores the time limit for one class of districts, such as remote districts. The class must have a name, and the
// value must be a real limit, not a text that explains why there is none. Otherwise set stores nothing and records an
// error at path.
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

// rowTime reads a step's time limit from the YAML value n. If n is invalid, the error message uses want to say what was
// expected; see [reader.budget].
//
// Procedures are copied from official tables, which often write "hours" or "days" when they mean working time. rowTime
// therefore treats hours and minutes as working time. It also treats "ngày" (days) as working days if the time limit of
// the whole case is in working time. But in a step that waits for the applicant or for a date, days stay calendar days.
//
//i18n:keep vocabulary
func (s *shortForm) rowTime(r *reader, row *step, n *node, path, want string) procedure.BudgetDef {
	_, unit, _ := strings.Cut(strings.ToLower(n.text), " ")
	meansWorkingDays := unit == "ngày" && isWorkingTime(s.total[anyClass]) && !row.isWait()
	if unit == "giờ" || unit == "phút" || meansWorkingDays {
		n = inWorkingTime(n)
	}
	time := r.budget(n, path, want)

	// The test above handles only Vietnamese, so turn English hours and minutes into working time here. A limit such as
	// "1.5 days" also parses as minutes, but must stay in calendar time.
	isInMinutes := len(time.Limits) == 1 && time.Limits[0].Limit.Unit == calendar.Minute && !time.Limits[0].Limit.IsDated()
	if isInMinutes && !daysOrWeeks.MatchString(n.text) {
		time.Limits[0].Limit.Unit = calendar.WorkingMinute
	}
	return time
}

//i18n:keep vocabulary
var daysOrWeeks = regexp.MustCompile(`(?i)day|week|ngày|tuần`)

// isWorkingTime reports whether a time limit is measured in working time, such as working days, and not in calendar
// time. Of several alternative limits, it checks only the first. It returns false if there is no limit.
func isWorkingTime(a procedure.BudgetDef) bool {
	return len(a.Limits) > 0 && a.Limits[0].Limit.Unit.IsWorkingTime()
}

var wantTotal = i18n.T("a length of time that the steps can share, such as “5 working days”; only the long form can count the total from a date").String()

// total parses the total time for a case, which cannot depend on a date.
func (r *reader) total(n *node, path string) procedure.BudgetDef {
	total := r.budget(totalInOfficeHours(n), path, wantLimit)
	for _, item := range total.Limits {
		if item.Limit.IsDated() {
			r.addError("C04", path, item.Limit.String(), wantTotal)
			return procedure.BudgetDef{}
		}
	}
	return total
}

// totalInOfficeHours rewrites n, the total time for a case, so that "giờ" (hours) means working hours, as it does in a
// step. Any other value is returned unchanged.
//
//i18n:keep vocabulary
func totalInOfficeHours(n *node) *node {
	if strings.HasSuffix(strings.ToLower(n.text), " giờ") {
		return inWorkingTime(n)
	}
	return n
}

// inWorkingTime returns a copy of the time limit n with "làm việc" (working) appended, so that "3 ngày" (3 days)
// becomes 3 working days. If the result would not be a valid limit, it returns n itself.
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
