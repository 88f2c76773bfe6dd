package adminui

import (
	"slices"
	"time"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
)

const (
	// suggestedHours is the default for the office hours in the set-up form.
	suggestedHours = "08:00-12:00, 13:00-17:00"
	// mondayToFriday is the set of working days in setupCalendar.
	mondayToFriday calendar.Weekdays = 1<<time.Monday | 1<<time.Tuesday | 1<<time.Wednesday | 1<<time.Thursday |
		1<<time.Friday
	// deskRole is the role of the front desk, which receives applications in most of the shipped procedures.
	deskRole = "one_stop"
)

// askHours adds the inputs for the office hours on weekdays and for the optional counter hours on Saturday. It appends
// valid values to s.file.Sessions. The weekday hours must come first, because collectWarnings checks only the first
// element.
func (s *setup) askHours() {
	s.page.Hours = s.Ask("hours", "text", s.Tr("Office hours"), suggestedHours).Required()
	s.page.Hours.WithHint(s.Tr("Monday to Friday. Time limits count these hours."))
	if hours := s.page.Hours.Hours(); hours != nil {
		s.file.Sessions = append(s.file.Sessions, calendar.Sessions{Days: mondayToFriday, Hours: hours})
	}

	s.page.Saturday = s.Ask("saturday", "text", s.Tr("Desk hours on Saturday"), "")
	s.page.Saturday.WithHint(s.Tr("If the desk opens, write hours such as 08:00-12:00. Applicants see these hours, but time limits do not count them."))
	if hours := s.page.Saturday.Hours(); hours != nil {
		s.file.Sessions = append(s.file.Sessions, calendar.Sessions{Days: 1 << time.Saturday, Hours: hours})
	}
}

// askContact adds the inputs for the front desk's telephone number, address and e-mail. It stores the values in each
// unit that acts as the front desk. Call it after askProcedures, in which the user chooses those units.
func (s *setup) askContact() {
	phone := s.Ask("phone", "tel", s.Tr("The desk's telephone"), "").WithHint(s.Tr("Shown to applicants."))
	address := s.Ask("address", "text", s.Tr("The desk's address"), "").WithHint(s.Tr("Shown to applicants."))
	email := s.Ask("email", "email", s.Tr("The desk's e-mail"), "").WithHint(s.Tr("Applicants' replies go to this address."))
	s.page.Contact = []*forms.Input{phone, address, email}

	for _, unit := range s.deskUnits() {
		unit.Phone = phone.Value()
		unit.Address = address.Value()
		unit.Email = email.Value()

		isAboutEmail := func(diag source.Diagnostic) bool { return diag.Path == "units."+unit.ID+".email" }
		if slices.ContainsFunc(source.District("", setupFile(s.file).Text).Diagnostics(), isAboutEmail) {
			email.Refuse("Write it like name@office.example, or leave it empty.")
		}
	}
}

// deskUnits returns the units that should hold the front desk's contact details. These are normally the units that have
// the desk's role, deskRole. If no unit has that role, it returns the top-level units, because their contact details
// apply to all units below them.
func (s *setup) deskUnits() []*organisation.Unit {
	var desks, topmost []*organisation.Unit
	for i := range s.file.Units {
		switch unit := &s.file.Units[i]; {
		case unit.ID == ui.OutsideUnit: // stands for bodies outside the district
		case slices.Contains(s.boundTo(deskRole), unit.ID):
			desks = append(desks, unit)
		case unit.Parent == "":
			topmost = append(topmost, unit)
		}
	}

	if len(desks) == 0 {
		return topmost
	}
	return desks
}
