package engine

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// noticeChoice is what an officer has chosen. The zero value is the default.
type noticeChoice struct {
	Off      []view.Topic `json:",omitempty"`
	Language i18n.Lang    `json:",omitempty"`
	Phone    string       `json:",omitempty"`
}

// NoticeSettings returns what an officer is told, and where; see [Notices]. officer is an id or a name, or ""
// for the caller. At first they are told everything, in Config.Language.
func (c *Client) NoticeSettings(ctx context.Context, officer string) (view.NoticeSettings, error) {
	ctx, q, err := c.begin(ctx)
	if err != nil {
		return view.NoticeSettings{}, err
	}
	district, officer, err := q.OfficerFor(ctx, OpNoticeChoose, cmp.Or(officer, c.who.Officer))
	if err != nil {
		return view.NoticeSettings{}, err
	}
	return q.noticeSettings(ctx, district, officer)
}

// SetNoticeSettings stores the Topics, Language and Phone of s.Officer, or of the caller for "", and returns
// their settings. An empty Language is the default. Their e-mail address is in the district's file. A topic
// that is not among [view.OfficerTopics], another language or a faulty number is an ErrInvalid.
func (c *Client) SetNoticeSettings(ctx context.Context, s view.NoticeSettings) (doc view.NoticeSettings, err error) {
	ctx, q, err := c.beginUnheld(ctx)
	if err != nil {
		return doc, err
	}
	district, officer, err := q.OfficerFor(ctx, OpNoticeChoose, cmp.Or(s.Officer, c.who.Officer))
	if err != nil {
		return doc, err
	}
	choice := noticeChoice{Off: otherTopics(s.Topics), Language: s.Language, Phone: parseContact(s.Phone).Phone}
	for _, topic := range s.Topics {
		if !slices.Contains(view.OfficerTopics, topic) {
			return doc, errs.New(ErrInvalid, "không có loại thông báo «"+string(topic)+"»", "there is no topic «"+string(topic)+"»").
				WithHint("chọn trong reminder, returned, due, digest, late", "choose among reminder, returned, due, digest and late")
		}
	}
	if !slices.Contains([]i18n.Lang{"", i18n.VI, i18n.EN}, s.Language) {
		return doc, tenant.LanguageError(s.Language)
	}
	if choice.Phone != phoneMarks.Replace(strings.TrimSpace(s.Phone)) {
		return doc, errs.New(ErrInvalid, "số điện thoại phải có từ 8 đến 15 chữ số", "a telephone number must have 8 to 15 digits")
	}
	if err := kv.Choice.Put(ctx, q.store, district, officer, choice); err != nil {
		return doc, tenant.Wrap(err)
	}
	return q.noticeSettings(ctx, district, officer)
}

// otherTopics returns those of [view.OfficerTopics] that are not among topics.
func otherTopics(topics []view.Topic) []view.Topic {
	return slices.DeleteFunc(slices.Clone(view.OfficerTopics), func(t view.Topic) bool { return slices.Contains(topics, t) })
}

// noticeSettings returns the settings of an officer.
func (e *Engine) noticeSettings(ctx context.Context, district, officer string) (doc view.NoticeSettings, err error) {
	names, err := e.registry.DisplayNames(ctx, district)
	if err != nil {
		return doc, err
	}
	choice, _, err := kv.Get[noticeChoice](ctx, e.store, kv.Choice, district, officer)
	return view.NoticeSettings{
		Officer: officer, Topics: otherTopics(choice.Off), Language: cmp.Or(choice.Language, e.config.Language),
		Email: names.Officers[officer].Email, Phone: choice.Phone,
		HasMail: e.config.Notices.Mail != nil, HasGateway: e.config.Notices.Gateway != nil,
	}, tenant.Wrap(err)
}
