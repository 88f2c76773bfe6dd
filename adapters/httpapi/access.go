package httpapi

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
)

func (c *call) listTokens(
	in *struct {
		District string `query:"district" maxLength:"64" doc:"The district; defaults to the caller's"`
	},
) (doc authview.Tokens, err error) {
	return c.Access.As(c.caller, c.lang).Tokens(c.ctx(), in.District)
}

// serviceRequest is the service for which a token is requested. Unlike a service in a response, it allows no unknown
// keys.
type serviceRequest struct{ view.Service }

func (c *call) createToken(
	in *struct {
		Body struct {
			Days     int             `json:"days" minimum:"1" maximum:"366" doc:"How many days the token is valid" example:"90"`
			Service  *serviceRequest `json:"service,omitempty" doc:"Issue the token to this service, not to the caller; only for administrators"`
			District string          `json:"district,omitempty" maxLength:"64" doc:"The district of the service; defaults to the caller's"`
		}
	},
) (doc authview.Token, err error) {
	client := c.Access.As(c.caller, c.lang)
	lifetime := time.Duration(in.Body.Days) * 24 * time.Hour

	if s := in.Body.Service; s != nil {
		return client.NewServiceToken(c.ctx(), in.Body.District, s.Service, lifetime)
	}

	// A caller's own token always belongs to the caller's district. Reject the field, because ignoring it would mislead
	// the caller.
	if in.Body.District != "" {
		return doc, c.invalid("body.district", "a district can be given only for a service token; add “service”, or leave out “district”")
	}
	return client.NewToken(c.ctx(), "", "", lifetime) // the district and the officer default to the caller's
}

func (c *call) revokeToken(
	in *struct {
		Token    string `path:"token" maxLength:"64" doc:"The id of a token"`
		District string `query:"district" maxLength:"64" doc:"The token's district; defaults to the caller's"`
	},
) (doc authview.Tokens, err error) {
	client := c.Access.As(c.caller, c.lang)
	if err := client.RevokeToken(c.ctx(), in.District, in.Token); err != nil {
		return doc, err
	}
	return client.Tokens(c.ctx(), in.District)
}

func (c *call) showApproval(
	in *struct {
		District string `query:"district" maxLength:"64" doc:"The district; defaults to all that the caller administers"`
	},
) (admin.Approval, error) {
	return admin.For(c.client.InDistrict(in.District)).Approval(c.ctx())
}

func (c *call) approve(
	in *struct {
		District string `query:"district" maxLength:"64" doc:"The district; defaults to all that the caller administers"`
		Body     struct {
			Base      string   `json:"base" minLength:"1" maxLength:"64" doc:"The value of base in the response of GET /approval"`
			Reinstate []string `json:"reinstate,omitempty" maxItems:"10000" doc:"The ids of the tokens and webhooks in that response that are to work again; the other tokens are revoked, and the other webhooks suspended"`
		}
	},
) (admin.Approval, error) {
	return admin.For(c.client.InDistrict(in.District)).Approve(c.ctx(), in.Body.Base, in.Body.Reinstate...)
}

func (c *call) updatePassword(
	in *struct {
		Body struct {
			Current string `json:"current_password" maxLength:"1000" doc:"The current password"`
			New     string `json:"new_password" maxLength:"1000" doc:"The new password, at least 12 characters"`
			Code    string `json:"code,omitempty" maxLength:"7" doc:"The second-factor code, if the login has one" example:"123456"`
		}
	},
) (doc authview.Tokens, err error) {
	if err := c.changePassword(c.w, c.r, c.caller, in.Body.Current, in.Body.Code, in.Body.New); err != nil {
		return doc, err
	}

	// Changing the password ends the user's sessions, but API tokens stay valid. List those tokens in the response, so
	// that the user can review them.
	doc, err = c.Access.As(c.caller, c.lang).Tokens(c.ctx(), "")
	if err != nil {
		return authview.Tokens{}, err
	}

	// For an administrator, Tokens also returns other people's tokens. Remove them, because they have nothing to do
	// with this password.
	doc.Tokens = slices.DeleteFunc(doc.Tokens, func(t authview.Token) bool { return t.Officer != c.caller.Officer })
	return doc, nil
}

func (c *call) createInvitation(
	in *struct {
		Body struct {
			Officer  string `json:"officer" minLength:"1" maxLength:"128" doc:"The id of the officer" example:"binh"`
			District string `json:"district,omitempty" maxLength:"64" doc:"The officer's district; defaults to the caller's"`
			Reset    bool   `json:"reset,omitempty" doc:"Also end the officer's sessions, password, authenticator and tokens at once, as after the loss of a phone"`
		}
	},
) (doc authview.Invitation, err error) {
	client := c.Access.As(c.caller, c.lang)
	issue := client.Invite
	if in.Body.Reset {
		issue = client.Reset
	}
	return issue(c.ctx(), in.Body.District, in.Body.Officer, c.baseURL(c.r))
}
