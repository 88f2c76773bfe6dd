package webui

import (
	"cmp"
	"context"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/procedures"
)

// externalOnly sets up a ward that runs no procedure, from an official list and the name of its first user.
// They can make staff of the list's names later. After a refusal the district file is as it was.
func (s *setup) externalOnly() error {
	cal, err := procedures.Calendar(setupCalendar)
	if err != nil {
		return err
	}
	now, err := s.engine.Now(s.ctx())
	if err != nil {
		return err
	}

	// What was typed is shown again even if the upload is refused.
	uploaded, err := s.readUpload(cal.DateOf(now))
	s.page.ListWard = cleanCell(s.r.PostForm.Get("ward"))
	s.page.ListUser = cleanCell(s.r.PostForm.Get("name"))
	if err != nil {
		return err
	}

	title := cmp.Or(s.page.ListWard, uploaded.Lists[0].Place)
	title = strings.ReplaceAll(title, "|", "/") // in a title, | separates the languages
	// The ward's id is made of the title, so that needs a Latin letter or a digit.
	if slug(title) == "" {
		return badRequest(nil, "the list does not name the district; enter its name, and choose the file again")
	}
	if s.page.ListUser == "" {
		return badRequest(nil, "enter your full name, and choose the file again")
	}

	// After a refusal, setUp builds the full form from the same file and staff.
	emptyFile := *s.file
	defer func() {
		*s.file = emptyFile
		s.staff = nil
	}()

	s.file.District = slug(title)
	s.file.Title = i18n.Verbatim(title)
	s.addMember(staffRow{Name: s.page.ListUser})
	user := s.staff[0]
	s.file.SetPost(user.unit, user.Login, []string{organisation.Administrator, organisation.ListReader})
	invitation, err := s.create(user.Login)
	if err != nil {
		return err
	}

	// The ward exists now, so a failure is only logged. The user can load the list again from the overview.
	client := s.engine.As(engine.Identity{District: s.file.District, Officer: user.Login})
	if _, err := external.For(client).Load(context.WithoutCancel(s.ctx()), "", uploaded.Lists); err != nil {
		s.Log.WarnContext(s.ctx(), "the list given during set-up was not stored", "error", err)
	}
	return s.leadToPassword(invitation)
}
