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
	up, err := s.readUpload(cal.DateOf(now))
	typed := func(name string) string { return cleanCell(s.r.PostForm.Get(name)) }
	if s.page.ListWard, s.page.ListUser = typed("ward"), typed("name"); err != nil {
		return err
	}
	title := strings.ReplaceAll(cmp.Or(s.page.ListWard, up.Lists[0].Place), "|", "/")
	switch {
	case slug(title) == "":
		return badRequest(nil, "the list does not name the district; enter its name, and choose the file again")
	case s.page.ListUser == "":
		return badRequest(nil, "enter your full name, and choose the file again")
	}
	defer func(empty organisation.File) { *s.file, s.staff = empty, nil }(*s.file)
	s.file.District = slug(title)
	s.file.Title = i18n.Verbatim(title)
	s.addMember(staffRow{Name: s.page.ListUser})
	user := s.staff[0]
	s.file.SetPost(user.unit, user.Login, []string{organisation.Administrator, organisation.ListReader})
	invitation, err := s.create(user.Login)
	if err != nil {
		return err
	}
	client := s.engine.As(engine.Identity{District: s.file.District, Officer: user.Login})
	if _, err := external.For(client).Load(context.WithoutCancel(s.ctx()), "", up.Lists); err != nil { // the next page asks for the list again, and explains
		s.Log.WarnContext(s.ctx(), "the list given during set-up was not stored", "error", err)
	}
	return s.leadToPassword(invitation)
}
