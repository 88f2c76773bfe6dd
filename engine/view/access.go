package view

import (
	"cmp"
	"context"
	"net/url"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Tokens is a list of API tokens.
type Tokens struct {
	Tokens []Token `json:"tokens"`
}

// Token lets a program act as an officer. Secret is set only once, when the token is created.
type Token struct {
	ID            string    `json:"id"`
	District      string    `json:"district"`
	DistrictTitle string    `json:"district_title"`
	Officer       string    `json:"officer"`
	Name          string    `json:"name"`
	Made          time.Time `json:"made"`
	Until         time.Time `json:"until"`
	Secret        string    `json:"secret,omitempty"`
}

// ShowToken returns the document of t, with the names of its district and officer.
func ShowToken(ctx context.Context, eng *engine.Engine, lang i18n.Lang, t access.Token) (Token, error) {
	names, err := eng.Names(ctx, t.District)
	if err != nil {
		return Token{}, err
	}
	return Token{
		ID: t.ID, District: t.District, DistrictTitle: names.District.In(lang), Officer: t.Officer,
		Name: names.Officer(t.Officer), Made: t.Created, Until: t.Expires,
	}, nil
}

// ShowTokens returns the valid tokens of a district, or of all districts for "".
func ShowTokens(ctx context.Context, eng *engine.Engine, lang i18n.Lang, a *access.Access, district string) (Tokens, error) {
	v := Tokens{Tokens: []Token{}}
	all, err := a.Tokens(ctx, district)
	if err != nil {
		return v, err
	}
	for _, t := range all {
		x, err := ShowToken(ctx, eng, lang, t)
		if err != nil {
			return v, err
		}
		v.Tokens = append(v.Tokens, x)
	}
	return v, nil
}

// Text returns only the secret, so that a script can use the output as it is.
func (t Token) Text(i18n.Lang) string { return t.Secret + "\n" }

// Text returns a table with one row per token.
func (v Tokens) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	if len(v.Tokens) == 0 {
		p.Line("%s", p.Say("Chưa có khóa truy cập nào.", "There are no tokens."))
		return p.String()
	}
	rows := Table{{
		p.Say("Mã", "ID"), p.Say("Công chức", "Officer"), p.Say("Địa phương", "District"), p.Say("Cấp ngày", "Issued"), p.Say("Dùng đến", "Valid until"),
	}}
	for _, t := range v.Tokens {
		rows.Row(t.ID, t.Name, t.DistrictTitle, formatTime(t.Made, calendar.Vietnam), formatTime(t.Until, calendar.Vietnam))
	}
	p.Table("", len(rows[0]), rows...)
	return p.String()
}

// Invitation lets an officer set a password.
type Invitation struct {
	District string    `json:"district"`
	Officer  string    `json:"officer"`
	Until    time.Time `json:"until"`
	Address  string    `json:"address"`
}

// NewInvitation returns an invitation that links to the password page of server.
func NewInvitation(district, officer, server, secret string, until time.Time) Invitation {
	return Invitation{
		District: district, Officer: officer, Until: until,
		Address: strings.TrimSuffix(server, "/") + "/password?invitation=" + url.QueryEscape(secret),
	}
}

// Text returns only the link, so that it can be forwarded as it is.
func (v Invitation) Text(i18n.Lang) string { return v.Address + "\n" }

// Rights is the table of permissions, with one row per operation of the server.
type Rights struct {
	Rights []Right `json:"rights"`
}

// These two roles belong to the district, not to a procedure.
var (
	auditor       = i18n.Text{VI: "Người kiểm tra", EN: "Auditor"}
	administrator = i18n.Text{VI: "Quản trị viên", EN: "Administrator"}
)

// Right gives the scope of an operation for each kind of post: "none", "own", "units",
// "district", "districts", "procedure" (the case's procedure decides) or "everywhere".
type Right struct {
	Operation     string `json:"operation"`
	Title         string `json:"title"`
	Officer       string `json:"officer"`
	Head          string `json:"head"`
	Auditor       string `json:"auditor"`
	Administrator string `json:"administrator"`
}

// scopes holds the JSON name and the label of each scope.
var scopes = map[access.Scope]struct {
	name  string
	label i18n.Text
}{
	access.Nothing:      {"none", i18n.Text{VI: "–", EN: "–"}},
	access.Own:          {"own", i18n.Text{VI: "của mình", EN: "their own"}},
	access.Units:        {"units", i18n.Text{VI: "của đơn vị mình", EN: "their units'"}},
	access.District:     {"district", i18n.Text{VI: "cả địa phương", EN: "the whole district"}},
	access.AllDistricts: {"districts", i18n.Text{VI: "của mọi địa phương", EN: "every district"}},
	access.AsProcedure:  {"procedure", i18n.Text{VI: "theo quy trình", EN: "per the procedure"}},
	access.Everywhere:   {"everywhere", i18n.Text{VI: "có", EN: "yes"}},
}

// NewRights returns [access.Rights] as a document.
func NewRights(lang i18n.Lang) Rights {
	var v Rights
	for _, r := range access.Rights {
		v.Rights = append(v.Rights, Right{
			Operation: string(r.Operation), Title: r.Title.In(lang), Officer: scopes[r.Officer].name, Head: scopes[r.Head].name,
			Auditor: scopes[r.Auditor].name, Administrator: scopes[r.Administrator].name,
		})
	}
	return v
}

// Text returns the table, with a note on where rights apply.
func (v Rights) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	labels := map[string]string{}
	for _, r := range scopes {
		labels[r.name] = r.label.In(lang)
	}
	rows := Table{{
		"", p.Say("Công chức", "Officer"), p.Say("Người đứng đầu đơn vị", "Head of unit"), auditor.In(lang), administrator.In(lang),
	}}
	for _, r := range v.Rights {
		rows.Row(r.Title, labels[r.Officer], labels[r.Head], labels[r.Auditor], labels[r.Administrator])
	}
	p.Table("", len(rows[0]), rows...)
	p.Line("")
	p.Line("%s", p.Say("Mỗi người chỉ có quyền ở địa phương nơi mình giữ vị trí, và mất quyền khi thôi giữ. Người kiểm tra và quản trị viên là các vai trò auditor, administrator trong tệp địa phương; có thể giao cho đơn vị của nơi khác.",
		"Rights apply in the district where a person holds a post, and end with that post. Auditors and administrators are the roles auditor and administrator in the district file, which may assign them to a unit of another district."))
	return p.String()
}

// PersonalValues holds the personal values of a case, except those that were erased.
type PersonalValues struct {
	Number string          `json:"number"`
	ID     string          `json:"id"`
	Values []PersonalValue `json:"values"`
}

// PersonalValue is the latest value of a personal field.
type PersonalValue struct {
	Name  string `json:"name"`
	Title string `json:"title"`
	Value string `json:"value"`
}

// ShowPersonalValues returns the personal values of a case. The caller must check that the
// user may read them.
func ShowPersonalValues(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district, id string) (v PersonalValues, err error) {
	c, err := eng.Case(ctx, district, id)
	if err != nil {
		return v, err
	}
	v = PersonalValues{Number: c.Number, ID: c.ID, Values: []PersonalValue{}}
	values, err := eng.PersonalValues(ctx, c.District, c.ID)
	if err != nil {
		return v, err
	}
	labels, err := eng.Labels(ctx, c.Identity)
	for name, value := range sortedByKey(values) {
		if name != engine.Reason { // reasons are shown in the journal, with their entries
			v.Values = append(v.Values, PersonalValue{name, labels.Data[name].In(lang), cmp.Or(labels.Choices[name][value].In(lang), value)})
		}
	}
	return v, err
}

// Text returns one line per value.
func (v PersonalValues) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	var rows [][]string
	for _, x := range v.Values {
		rows = append(rows, []string{x.Title + ":", x.Value})
	}
	p.Table("", 2, rows...)
	return p.String()
}
