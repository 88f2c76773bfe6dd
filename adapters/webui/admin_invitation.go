package webui

import (
	"cmp"
	"errors"
	"html/template"
	"net/http"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// invitationPage asks whether to invite an officer, or has the slips to print.
type invitationPage struct {
	adminLayout
	Name, Action string
	// Waiting names those who have no password, if the page is about all of them.
	Waiting []string
	Slips   []invitationSlip
}

// invitationSlip is the paper with which an officer sets a password.
type invitationSlip struct {
	Ward, Name, Unit, Login, Address, Until, By string
	QRCode                                      template.HTML
	Trust                                       *trust // nil if browsers trust the server as they are
}

// invite explains what resetting the password of the URL's officer does or, for a POST, prints the slip. Without an
// officer it is inviteAll.
func (a *administration) invite() error {
	if !a.r.URL.Query().Has("officer") {
		return a.inviteAll()
	}
	officer, err := a.namedOfficer()
	if err != nil {
		return err
	}

	if a.r.Method == http.MethodPost {
		return a.printInvitations(officer)
	}
	return a.render(http.StatusOK, "admin_invitation.html", invitationPage{
		adminLayout: a.newAdminLayout(a.say("Reset a password")),
		Name:        a.district.OfficerName(officer),
		Action:      a.r.URL.RequestURI(),
	})
}

// inviteAll lists the officers, other than the user, who are serving and have no password. A POST invites them.
func (a *administration) inviteAll() error {
	district := a.district.District
	rosters, err := signin.ReadOfficers(a.ctx(), a.engine, district)
	if err != nil {
		return err
	}

	page := invitationPage{adminLayout: a.newAdminLayout(a.say("Invitations")), Action: a.r.URL.RequestURI()}
	var waiting []string
	for _, officer := range a.officers() {
		id := officer.Value
		_, err := a.Access.PasswordInfo(a.ctx(), engine.Identity{District: district, Officer: id})
		if err == nil { // they have a password
			continue
		}
		if !errors.Is(err, engine.ErrUnauthenticated) { // that error means that they have none
			return err
		}

		// The user is signed in already, and needs no slip. Somebody whom the file lists without a role, and who heads no
		// unit, is not serving and could not use one.
		if id != a.user.Officer && rosters[district].HasServedSince(id, a.now) {
			waiting = append(waiting, id)
			page.Waiting = append(page.Waiting, officer.Title)
		}
	}

	// If all have set a password since the page was shown, a POST has nothing to print, and shows the empty list.
	if a.r.Method == http.MethodPost && waiting != nil {
		return a.printInvitations(waiting...)
	}
	return a.render(http.StatusOK, "admin_invitation.html", page)
}

// printInvitations invites officers, which cancels their earlier invitations. Their slips are the answer to this
// request, and cannot be had again.
func (a *administration) printInvitations(officers ...string) error {
	// Read the file again, because this request may have added the officers.
	current, err := admin.For(a.client).DistrictFile(a.ctx())
	if err != nil {
		return err
	}
	file := source.District("", []byte(current.File))
	people := file.People()

	page := invitationPage{adminLayout: a.newAdminLayout(a.say("Invitation"))}
	for _, officer := range officers {
		invitation, err := a.Access.As(a.user, a.lang).Invite(a.ctx(), a.district.District, officer, a.siteURL())
		if err != nil {
			return err
		}
		slip, err := newInvitationSlip(invitation, people[officer])
		if err != nil {
			return err
		}

		slip.Ward = a.district.Title
		slip.By = page.User
		slip.Until = view.FormatTime(invitation.Until, a.cal.Zone())
		slip.Trust = a.newTrust()
		// A post in outsideUnit only lets an officer enter the answers of outside bodies, so it is not their own unit.
		// The slip of somebody without another post names no unit.
		isTheirUnit := func(u organisation.Unit) bool { return u.ID != outsideUnit && u.ListsOfficer(officer) }
		if i := slices.IndexFunc(file.Units, isTheirUnit); i >= 0 {
			slip.Unit = file.Units[i].Title.In(a.lang) // it tells namesakes apart
		}
		page.Slips = append(page.Slips, slip)
	}

	a.w.Header().Set("Cache-Control", "no-store") // whoever has a slip can set the password
	return a.render(http.StatusOK, "admin_invitation.html", page)
}

func newInvitationSlip(invitation view.Invitation, person organisation.Person) (invitationSlip, error) {
	code, err := render.QRCode(invitation.Address)
	if err != nil {
		return invitationSlip{}, err
	}
	return invitationSlip{
		Name:    cmp.Or(person.Name, invitation.Officer),
		Login:   cmp.Or(person.Login, invitation.Officer),
		Address: invitation.Address,
		QRCode:  template.HTML(code),
	}, nil
}
