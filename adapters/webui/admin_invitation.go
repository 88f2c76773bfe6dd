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
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/signin"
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

// invite explains what resetting a password does or, for a POST, prints the slip.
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
	p := invitationPage{adminLayout: a.newAdminLayout(a.say("Reset a password")), Name: a.district.OfficerName(officer), Action: a.r.URL.RequestURI()}
	return a.render(http.StatusOK, "admin_invitation.html", p)
}

// inviteAll is invite for everybody who has a post and no password.
func (a *administration) inviteAll() error {
	rosters, err := signin.ReadOfficers(a.ctx(), a.engine, a.district.District)
	if err != nil {
		return err
	}
	p := invitationPage{adminLayout: a.newAdminLayout(a.say("Invitations")), Action: a.r.URL.RequestURI()}
	var officers []string
	for _, o := range a.officers() {
		_, err := a.Access.PasswordInfo(a.ctx(), engine.Identity{District: a.district.District, Officer: o.Value})
		switch {
		case !errors.Is(err, engine.ErrUnauthenticated) && err != nil:
			return err
		case err != nil && o.Value != a.user.Officer && rosters[a.district.District].HasServedSince(o.Value, a.now):
			officers = append(officers, o.Value)
			p.Waiting = append(p.Waiting, o.Title)
		}
	}
	if a.r.Method == http.MethodPost && officers != nil {
		return a.printInvitations(officers...)
	}
	return a.render(http.StatusOK, "admin_invitation.html", p)
}

// printInvitations invites officers. Their slips are the answer to this request, and cannot be had again.
func (a *administration) printInvitations(officers ...string) error {
	current, err := admin.For(a.client).DistrictFile(a.ctx()) // they may have joined just now
	if err != nil {
		return err
	}
	file := source.District("", []byte(current.File))
	people := file.People()
	p := invitationPage{adminLayout: a.newAdminLayout(a.say("Invitation"))}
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
		slip.By = p.User
		slip.Until = view.FormatTime(invitation.Until, a.cal.Zone())
		if i := slices.IndexFunc(file.Units, func(u organisation.Unit) bool { return u.ID != outsideUnit && u.ListsOfficer(officer) }); i >= 0 {
			slip.Unit = file.Units[i].Title.In(a.lang) // it tells namesakes apart
		}
		slip.Trust = a.newTrust()
		p.Slips = append(p.Slips, slip)
	}
	a.w.Header().Set("Cache-Control", "no-store")
	return a.render(http.StatusOK, "admin_invitation.html", p)
}

func newInvitationSlip(v view.Invitation, p organisation.Person) (invitationSlip, error) {
	code, err := render.QRCode(v.Address)
	return invitationSlip{Name: cmp.Or(p.Name, v.Officer), Login: cmp.Or(p.Login, v.Officer), Address: v.Address, QRCode: template.HTML(code)}, err
}
