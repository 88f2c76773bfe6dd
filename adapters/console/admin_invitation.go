package console

import (
	"cmp"
	"html/template"
	"net/http"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// invitationPage asks whether to invite an officer, or has the slips to print.
type invitationPage struct {
	adminLayout
	Name, Action string
	Slips        []invitationSlip
}

// invitationSlip is the paper with which an officer sets a password.
type invitationSlip struct {
	Ward, Name, Login, Address, Until, By string
	QRCode                                template.HTML
}

// invite explains what resetting a password does or, for a POST, prints the slip.
func (a *administration) invite() error {
	officer, err := a.namedOfficer()
	if err != nil {
		return err
	}
	if a.r.Method == http.MethodPost {
		return a.printInvitations(officer)
	}
	p := invitationPage{adminLayout: a.newAdminLayout(a.say("Cấp lại mật khẩu", "Reset a password")), Name: a.district.OfficerName(officer), Action: a.r.URL.RequestURI()}
	return a.render(http.StatusOK, "admin_invitation.html", p)
}

// printInvitations invites officers. Their slips are the answer to this request, and cannot be had again.
func (a *administration) printInvitations(officers ...string) error {
	current, err := a.client.DistrictFile(a.ctx()) // they may have joined just now
	if err != nil {
		return err
	}
	people := source.District("", []byte(current.File)).People()
	p := invitationPage{adminLayout: a.newAdminLayout(a.say("Phiếu mời", "Invitation"))}
	for _, officer := range officers {
		invitation, err := a.Access.As(a.user, a.lang).Invite(a.ctx(), a.district.District, officer, a.siteURL())
		if err != nil {
			return err
		}
		slip, err := newInvitationSlip(invitation, people[officer])
		if err != nil {
			return err
		}
		slip.Ward, slip.By, slip.Until = a.district.Title, p.User, view.FormatTime(invitation.Until, a.cal.Zone())
		p.Slips = append(p.Slips, slip)
	}
	a.w.Header().Set("Cache-Control", "no-store")
	return a.render(http.StatusOK, "admin_invitation.html", p)
}

func newInvitationSlip(v view.Invitation, p organisation.Person) (invitationSlip, error) {
	code, err := view.QRCode(v.Address)
	return invitationSlip{Name: cmp.Or(p.Name, v.Officer), Login: cmp.Or(p.Login, v.Officer), Address: v.Address, QRCode: template.HTML(code)}, err
}
