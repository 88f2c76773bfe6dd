package httpapi

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/view"
)

func (c *call) listTokens(in *struct {
	District string `query:"district" maxLength:"64" doc:"The district; defaults to the caller's"`
}) (doc view.Tokens, err error) {
	district, err := c.authoriseDistrict(in.District)
	if err != nil {
		return doc, err
	}
	return c.visibleTokens(district)
}

// visibleTokens returns the tokens of a district that the caller may see.
func (c *call) visibleTokens(district string) (view.Tokens, error) {
	doc, err := view.ShowTokens(c.ctx(), c.Engine, c.lang, c.Access, district)
	doc.Tokens = slices.DeleteFunc(doc.Tokens, func(t view.Token) bool { return c.authorise(district, t.Officer) != nil })
	return doc, err
}

func (c *call) createToken(in *struct {
	Body struct {
		Days int `json:"days" minimum:"1" maximum:"3660" doc:"How many days the token is valid" example:"90"`
	}
}) (doc view.Token, err error) {
	district, err := c.authoriseDistrict("")
	if err != nil {
		return doc, err
	}
	secret, token, err := c.Access.NewToken(c.ctx(), district, c.caller.Officer, time.Duration(in.Body.Days)*24*time.Hour)
	if err != nil {
		return doc, err
	}
	doc, err = view.ShowToken(c.ctx(), c.Engine, c.lang, token)
	doc.Secret = secret
	return doc, err
}

func (c *call) revokeToken(in *struct {
	Token    string `path:"token" maxLength:"64" doc:"The id of a token"`
	District string `query:"district" maxLength:"64" doc:"The token's district; defaults to the caller's"`
}) (doc view.Tokens, err error) {
	district, err := c.authoriseDistrict(in.District)
	if err != nil {
		return doc, err
	}
	doc, err = c.visibleTokens(district)
	if err != nil {
		return doc, err
	}
	if !slices.ContainsFunc(doc.Tokens, func(t view.Token) bool { return t.ID == in.Token }) {
		return doc, newProblem(codeNotFound, c.lang)
	}
	if err := c.Access.RevokeToken(c.ctx(), district, in.Token); err != nil {
		return doc, err
	}
	return c.visibleTokens(district)
}

func (c *call) updatePassword(in *struct {
	Body struct {
		Current string `json:"current_password" maxLength:"1000" doc:"The current password"`
		New     string `json:"new_password" maxLength:"1000" doc:"The new password, at least 12 characters"`
		Code    string `json:"code,omitempty" maxLength:"7" doc:"The second-factor code, if the account has one" example:"123456"`
	}
}) (doc view.Tokens, err error) {
	district, err := c.authoriseDistrict("")
	if err == nil {
		err = c.changePassword(c.w, c.r, c.caller, in.Body.Current, in.Body.Code, in.Body.New)
	}
	if err != nil {
		return doc, err
	}
	doc, err = view.ShowTokens(c.ctx(), c.Engine, c.lang, c.Access, district)
	doc.Tokens = slices.DeleteFunc(doc.Tokens, func(t view.Token) bool { return t.Officer != c.caller.Officer })
	return doc, err
}

func (c *call) createInvitation(in *struct {
	Body struct {
		Officer  string `json:"officer" minLength:"1" maxLength:"64" doc:"The id of the officer" example:"binh"`
		District string `json:"district,omitempty" maxLength:"64" doc:"The officer's district; defaults to the caller's"`
	}
}) (doc view.Invitation, err error) {
	district := cmp.Or(in.Body.District, c.caller.District)
	if err := c.authorise(district, in.Body.Officer); err != nil {
		return doc, err
	}
	stateOf(c.r).invited = district + "/" + in.Body.Officer
	secret, until, err := c.Access.Invite(c.ctx(), district, in.Body.Officer, c.caller)
	if err != nil {
		return doc, err
	}
	return view.NewInvitation(district, in.Body.Officer, c.baseURL(c.r), secret, until), nil
}
