package notification

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// choices is what an officer has chosen. The zero value is the default.
type choices struct {
	Off      []view.Topic `json:",omitempty"`
	Language i18n.Lang    `json:",omitempty"`
	Phone    string       `json:",omitempty"`
}

// Settings returns what an officer is told, and where; see [Notices]. officer is an id or a name, or ""
// for the caller. At first they are told everything, in Config.Language.
func (c Client) Settings(ctx context.Context, officer string) (view.NotificationSettings, error) {
	ctx, q, err := c.begin(ctx, core.Present)
	if err != nil {
		return view.NotificationSettings{}, err
	}
	district, officer, err := q.OfficerFor(ctx, engine.OpNotificationChoose, cmp.Or(officer, q.Who.Officer))
	if err != nil {
		return view.NotificationSettings{}, err
	}
	return q.settings(ctx, district, officer)
}

// SetSettings stores the Topics, Language and Phone of s.Officer, or of the caller for "", and returns
// their settings. An empty Language is the default. Their e-mail address is in the district's file. A topic
// that is not among [view.OfficerTopics], another language or a faulty number is an ErrInvalid.
func (c Client) SetSettings(ctx context.Context, s view.NotificationSettings) (doc view.NotificationSettings, err error) {
	ctx, q, err := c.begin(ctx, core.UnheldChange)
	if err != nil {
		return doc, err
	}
	district, officer, err := q.OfficerFor(ctx, engine.OpNotificationChoose, cmp.Or(s.Officer, q.Who.Officer))
	if err != nil {
		return doc, err
	}
	choice := choices{Off: otherTopics(s.Topics), Language: s.Language, Phone: parseContact(s.Phone).Phone}
	for _, topic := range s.Topics {
		if !slices.Contains(view.OfficerTopics, topic) {
			return doc, errs.New(errs.ErrInvalid, "không có loại thông báo «"+string(topic)+"»", "there is no topic «"+string(topic)+"»").
				WithHint("chọn trong reminder, returned, due, digest, late", "choose among reminder, returned, due, digest and late")
		}
	}
	if !slices.Contains([]i18n.Lang{"", i18n.VI, i18n.EN}, s.Language) {
		return doc, tenant.LanguageError(s.Language)
	}
	if choice.Phone != phoneMarks.Replace(strings.TrimSpace(s.Phone)) {
		return doc, errs.New(errs.ErrInvalid, "số điện thoại phải có từ 8 đến 15 chữ số", "a telephone number must have 8 to 15 digits")
	}
	if err := kv.Choice.Put(ctx, q.Store, district, officer, choice); err != nil {
		return doc, tenant.Wrap(err)
	}
	return q.settings(ctx, district, officer)
}

// otherTopics returns those of [view.OfficerTopics] that are not among topics.
func otherTopics(topics []view.Topic) []view.Topic {
	return slices.DeleteFunc(slices.Clone(view.OfficerTopics), func(t view.Topic) bool { return slices.Contains(topics, t) })
}

// settings is [notifier.settingsOf] for the call's engine, which need not have the plugin.
func (c *call) settings(ctx context.Context, district, officer string) (view.NotificationSettings, error) {
	nf := notifier{Host: c.Host}
	if p, ok := core.PluginOf[*Plugin](c.Host); ok {
		nf.config = p.config
	}
	return nf.settingsOf(ctx, district, officer)
}

// settingsOf returns the settings of an officer.
func (nf *notifier) settingsOf(ctx context.Context, district, officer string) (doc view.NotificationSettings, err error) {
	names, err := nf.DisplayNames(ctx, district)
	if err != nil {
		return doc, err
	}
	choice, _, err := kv.Get[choices](ctx, nf.Store, kv.Choice, district, officer)
	return view.NotificationSettings{
		Officer: officer, Topics: otherTopics(choice.Off), Language: cmp.Or(choice.Language, nf.Config.Language),
		Email: names.Officers[officer].Email, Phone: choice.Phone,
		HasMail: nf.config.Mail != nil, HasGateway: nf.config.Gateway != nil,
	}, tenant.Wrap(err)
}
