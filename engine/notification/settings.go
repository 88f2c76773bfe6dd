package notification

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
)

// NotificationSettings says which notifications an officer wants to receive, in which language and at which address.
type NotificationSettings struct {
	Officer  string       `json:"officer"`  // the id of the officer
	Topics   []view.Topic `json:"topics"`   // the topics to receive: reminder, returned, due, digest, late
	Language i18n.Lang    `json:"language"` // the language of the officer's notifications
	Email    string       `json:"email"`    // the e-mail address in the district's configuration, or empty
	Phone    string       `json:"phone"`    // the officer's number for chat or SMS, or empty

	// HasMail and HasGateway report whether this engine is configured with a mail sender and with a gateway.
	HasMail    bool `json:"-"`
	HasGateway bool `json:"-"`
}

// Settings returns an officer's notification settings. The officer parameter is an id or a name, or "" for the caller.
// By default an officer gets all topics, in the language set in [engine.Config].
//
// It needs the right [auth.OpNotificationChoose], which officers have only for themselves. It returns
// [errs.ErrNotFound] if the officer is unknown.
func (c Client) Settings(ctx context.Context, officer string) (NotificationSettings, error) {
	ctx, call, err := c.begin(ctx, apicall.Present)
	if err != nil {
		return NotificationSettings{}, err
	}
	district, officer, err := call.Find.OfficerFor(ctx, auth.OpNotificationChoose, cmp.Or(officer, call.Who.Officer))
	if err != nil {
		return NotificationSettings{}, err
	}
	return settingsOf(ctx, call.Source, district, officer)
}

// SetSettings replaces an officer's notification settings, and returns the resulting settings. The officer is
// s.Officer, or the caller if s.Officer is "".
//
// It stores s.Topics, s.Language and s.Phone, even if they are empty. Empty Topics turns off all notifications about
// work, and an empty Language selects the default. Other fields are ignored; the e-mail address is set in the
// district's configuration. If a sender had rejected the officer's address, SetSettings makes the engine try that
// address again.
//
// It needs the right [auth.OpNotificationChoose], which officers have only for themselves. It returns
// [errs.ErrNotFound] if the officer is unknown. It returns [errs.ErrInvalid] if:
//
//   - a topic is not in [OfficerTopics];
//   - the language is not among [i18n.Languages];
//   - the telephone number does not have 8 to 15 digits;
//   - the client is a read-only view of another time, such as one from [engine.Client.At].
func (c Client) SetSettings(ctx context.Context, s NotificationSettings) (doc NotificationSettings, err error) {
	// Settings are stored without a timestamp, so they can be changed even while the system clock is not trusted.
	ctx, call, err := c.begin(ctx, apicall.ChangeIgnoringClock)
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

	// Also delete the record of any rejected notification to the officer (a dead letter), so that a rejected address is
	// tried again.
	err = kv.Write(ctx, call.Store, district, kv.Choice.JSON(officer, choice), kv.DeadLetter.Deletion(officer))
	if err != nil {
		return NotificationSettings{}, errmap.Wrap(err)
	}
	return settingsOf(ctx, call.Source, district, officer)
}

// choicesOf validates an officer's notification settings, and converts them to the form in which they are stored. It
// returns ErrInvalid for an unknown topic or language, or a malformed telephone number.
func choicesOf(s NotificationSettings) (choices, error) {
	for _, topic := range s.Topics {
		if !slices.Contains(OfficerTopics, topic) {
			return choices{}, errs.New(errs.ErrInvalid, "there is no topic “%s”", string(topic)).
				WithHint("choose among reminder, returned, due, digest and late")
		}
	}
	if s.Language != "" && !slices.Contains(i18n.Languages(), s.Language) {
		return choices{}, errs.New(errs.ErrInvalid, "no language “%s”", string(s.Language)).
			WithHint("choose one of %v", i18n.Languages())
	}

	// ParseContact finds a number anywhere in a text, so check that the text contains nothing else.
	phone := presenter.ParseContact(s.Phone).Phone
	if phone != presenter.WithoutPhoneMarks(strings.TrimSpace(s.Phone)) {
		return choices{}, errs.New(errs.ErrInvalid, "a telephone number must have 8 to 15 digits")
	}
	return choices{Off: otherTopics(s.Topics), Language: s.Language, Phone: phone}, nil
}

// choices is the form in which an officer's notification settings are stored in the table kv.Choice. Off lists the
// topics that the officer has turned off, so the zero value means all topics in the default language.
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

// settingsOf returns an officer's notification settings, with the defaults filled in. It does not check the caller's
// rights. If the officer's stored choices cannot be read, it returns the default settings together with the error.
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
