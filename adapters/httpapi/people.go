package httpapi

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/view"
)

func (c *call) tokens(in *struct {
	District string `query:"district" maxLength:"64" doc:"The district; one's own if it is left out"`
}) (doc view.Tokens, err error) {
	district, err := c.in(in.District)
	if err != nil {
		return doc, err
	}
	return c.tokensOf(district)
}

// tokensOf are those of a district that the caller may know of.
func (c *call) tokensOf(district string) (view.Tokens, error) {
	doc, err := view.ShowTokens(c.ctx(), c.Engine, c.lang, c.Access, district)
	doc.Tokens = slices.DeleteFunc(doc.Tokens, func(t view.Token) bool { return c.may(district, t.Officer) != nil })
	return doc, err
}

func (c *call) newToken(in *struct {
	Body struct {
		Days int `json:"days" minimum:"1" maximum:"3660" doc:"For how many days it is good" example:"90"`
	}
}) (doc view.Token, err error) {
	district, err := c.in("")
	if err != nil {
		return doc, err
	}
	secret, made, err := c.Access.NewToken(c.ctx(), district, c.who.Officer, time.Duration(in.Body.Days)*24*time.Hour)
	if err != nil {
		return doc, err
	}
	doc, err = view.ShowToken(c.ctx(), c.Engine, c.lang, made)
	doc.Secret = secret
	return doc, err
}

func (c *call) revoke(in *struct {
	Token    string `path:"token" maxLength:"64" doc:"The id of a token"`
	District string `query:"district" maxLength:"64" doc:"Its district; one's own if it is left out"`
}) (doc view.Tokens, err error) {
	district, err := c.in(in.District)
	if err != nil {
		return doc, err
	}
	doc, err = c.tokensOf(district)
	if err != nil {
		return doc, err
	}
	if !slices.ContainsFunc(doc.Tokens, func(t view.Token) bool { return t.ID == in.Token }) {
		return doc, newProblem(codeMissing, c.lang)
	}
	if err := c.Access.RevokeToken(c.ctx(), district, in.Token); err != nil {
		return doc, err
	}
	return c.tokensOf(district)
}

func (c *call) newPassword(in *struct {
	Body struct {
		Current string `json:"current_password" maxLength:"1000" doc:"The password that one has"`
		New     string `json:"new_password" maxLength:"1000" doc:"Another one, of at least 12 characters"`
		Code    string `json:"code,omitempty" maxLength:"7" doc:"The code of the second factor, for who has one" example:"123456"`
	}
}) (doc view.Tokens, err error) {
	district, err := c.in("")
	if err == nil {
		err = c.changePassword(c.w, c.r, c.who, in.Body.Current, in.Body.Code, in.Body.New)
	}
	if err != nil {
		return doc, err
	}
	doc, err = view.ShowTokens(c.ctx(), c.Engine, c.lang, c.Access, district)
	doc.Tokens = slices.DeleteFunc(doc.Tokens, func(t view.Token) bool { return t.Officer != c.who.Officer })
	return doc, err
}

func (c *call) newInvitation(in *struct {
	Body struct {
		Officer  string `json:"officer" minLength:"1" maxLength:"64" doc:"The id of the officer" example:"binh"`
		District string `json:"district,omitempty" maxLength:"64" doc:"Their district; one's own if it is left out"`
	}
}) (doc view.Invitation, err error) {
	district := cmp.Or(in.Body.District, c.who.District)
	if err := c.may(district, in.Body.Officer); err != nil {
		return doc, err
	}
	visited(c.r).invited = district + "/" + in.Body.Officer
	secret, until, err := c.Access.Invite(c.ctx(), district, in.Body.Officer, c.who)
	if err != nil {
		return doc, err
	}
	return view.NewInvitation(district, in.Body.Officer, c.address(c.r), secret, until), nil
}
