package notification

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// NotificationSettings are which notifications an officer has chosen, and where they are sent.
type NotificationSettings struct {
	Officer  string       `json:"officer"`  // the id of the officer
	Topics   []view.Topic `json:"topics"`   // the chosen topics: reminder, returned, due, digest, late
	Language i18n.Lang    `json:"language"` // the language of the officer's notifications
	Email    string       `json:"email"`    // their address in the district's file; empty if it has none
	Phone    string       `json:"phone"`    // their number for chat or SMS; empty if they gave none

	// HasMail and HasGateway report by which means this engine sends notifications.
	HasMail    bool `json:"-"`
	HasGateway bool `json:"-"`
}

// Settings returns the topics, language and addresses of an officer's notifications. officer is an id or a name, or ""
// for the caller. By default an officer gets all topics, in the Language of [engine.Config].
//
// It needs the right [auth.OpNotificationChoose], which officers have only for themselves. It returns
// [errs.ErrNotFound] if the officer is unknown.
func (c Client) Settings(ctx context.Context, officer string) (NotificationSettings, error) {
	ctx, call, err := c.begin(ctx, core.Present)
	if err != nil {
		return NotificationSettings{}, err
	}
	district, officer, err := call.Find.OfficerFor(ctx, auth.OpNotificationChoose, cmp.Or(officer, call.Who.Officer))
	if err != nil {
		return NotificationSettings{}, err
	}
	return settingsOf(ctx, call.Source, district, officer)
}

// SetSettings stores the Topics, Language and Phone of s for the officer s.Officer, or for the caller if that is "",
// and returns the resulting settings. It replaces all three: no Topics means no notifications about work, and an empty
// Language means the default. It ignores the other fields. An officer's e-mail address is set in the district's file.
// If that address was rejected, it is tried again from now on.
//
// It needs the right [auth.OpNotificationChoose], which officers have only for themselves. It returns
// [errs.ErrNotFound] if the officer is unknown. It returns [errs.ErrInvalid] for a topic that is not among
// [OfficerTopics], a language other than Vietnamese and English, a telephone number that does not have 8 to 15
// digits, or a client of another time, such as one from [engine.Client.At].
func (c Client) SetSettings(ctx context.Context, s NotificationSettings) (doc NotificationSettings, err error) {
	// The settings are stored without a time, so they can be changed while the system clock is not trusted.
	ctx, call, err := c.begin(ctx, core.ChangeIgnoringClock)
	if err != nil {
		return NotificationSettings{}, err
	}
	district, officer, err := call.Find.OfficerFor(ctx, auth.OpNotificationChoose, cmp.Or(s.Officer, call.Who.Officer))
	if err != nil {
		return NotificationSettings{}, err
	}

	choice, err := choicesOf(s)
	if err != nil {
		return NotificationSettings{}, err
	}

	// Without its dead letter, a rejected address is tried again.
	err = kv.Write(ctx, call.Store, district, kv.Choice.JSON(officer, choice), kv.DeadLetter.Deletion(officer))
	if err != nil {
		return NotificationSettings{}, errmap.Wrap(err)
	}
	return settingsOf(ctx, call.Source, district, officer)
}

// choicesOf returns the stored form of settings, or ErrInvalid.
func choicesOf(s NotificationSettings) (choices, error) {
	for _, topic := range s.Topics {
		if !slices.Contains(OfficerTopics, topic) {
			return choices{}, errs.New(errs.ErrInvalid, "there is no topic «%s»", string(topic)).
				WithHint("choose among reminder, returned, due, digest and late")
		}
	}
	if s.Language != "" && !slices.Contains(i18n.Languages(), s.Language) {
		return choices{}, errs.New(errs.ErrInvalid, "no language «%s»", string(s.Language)).
			WithHint("choose one of %v", i18n.Languages())
	}

	// ParseContact finds a number in any text, but here the number must be all of it.
	phone := presenter.ParseContact(s.Phone).Phone
	if phone != presenter.WithoutPhoneMarks(strings.TrimSpace(s.Phone)) {
		return choices{}, errs.New(errs.ErrInvalid, "a telephone number must have 8 to 15 digits")
	}
	return choices{Off: otherTopics(s.Topics), Language: s.Language, Phone: phone}, nil
}

// choices is what an officer has chosen, as the table kv.Choice holds it. The zero value is the default.
type choices struct {
	Off      []view.Topic `json:",omitempty"`
	Language i18n.Lang    `json:",omitempty"`
	Phone    string       `json:",omitempty"`
}

// otherTopics returns the elements of [OfficerTopics] that are not among topics.
func otherTopics(topics []view.Topic) []view.Topic {
	isAmong := func(topic view.Topic) bool { return slices.Contains(topics, topic) }
	return slices.DeleteFunc(slices.Clone(OfficerTopics), isAmong)
}

// settingsOf returns the settings of an officer. If their choices cannot be read, it returns the defaults beside the
// error, which still tell a caller which senders the engine has.
func settingsOf(ctx context.Context, from *snapshot.Source, district, officer string) (NotificationSettings, error) {
	names, err := from.Districts.DisplayNames(ctx, district)
	if err != nil {
		return NotificationSettings{}, err
	}

	choice, _, err := kv.Get[choices](ctx, from.Store, kv.Choice, district, officer)
	senders := from.Hooks.Senders()
	return NotificationSettings{
		Officer:    officer,
		Topics:     otherTopics(choice.Off),
		Language:   cmp.Or(choice.Language, from.Config.Language),
		Email:      names.Officers[officer].Email,
		Phone:      choice.Phone,
		HasMail:    senders.HasMail,
		HasGateway: senders.HasGateway,
	}, errmap.Wrap(err)
}
