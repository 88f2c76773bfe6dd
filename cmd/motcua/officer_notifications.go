package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
)

func officerNotificationsCmd(app *app) *cobra.Command {
	var officer officerFlags
	var topics, language, phone *string // nil unless the flag is given
	cmd := &cobra.Command{
		Use:   "notifications",
		Short: app.Tr("Show or change the notifications that an officer receives"),
		Long: app.Tr(`Show or change which notifications an officer receives. Officers can also change these settings in the
web pages.

The server sends notifications only if it runs with --smtp or --notification-gateway. An officer's
e-mail address is set in the district file.`),
		Example: "  motcua officer notifications --as an\n  motcua officer notifications --as an --topics digest,reminder --write-in en",
		Args:    cobra.NoArgs,
		RunE: app.withStore(cli.Existing, func(ctx context.Context, s *session, _ []string) error {
			if err := s.useServerLanguage(ctx); err != nil {
				return err
			}
			if err := s.within(ctx, &officer.district); err != nil {
				return err
			}
			doc, err := notification.For(s.Client).Settings(ctx, officer.as)
			if err != nil {
				return err
			}
			if topics == nil && language == nil && phone == nil {
				return app.Print(doc)
			}

			if topics != nil {
				doc.Topics = parseTopics(*topics)
			}
			if language != nil {
				doc.Language = i18n.Lang(*language)
			}
			if phone != nil {
				doc.Phone = *phone
			}
			return app.PrintResult(notification.For(s.Client).SetSettings(ctx, doc))
		}),
	}

	officer.add(app, cmd)
	flags := app.Flags(cmd)
	flags.Add(&topics, "--topics KIND,...", "Send only these topics: reminder, returned, due, digest, late; \"\" for none")
	flags.Add(&language, "--write-in "+cli.LanguageChoices(), "Write notifications in this language")
	flags.Add(&phone, "--phone VALUE", "Send to this number by chat or SMS instead of e-mail; \"\" removes it")
	return cmd
}

// useServerLanguage gives the session an engine with the default language of a real server. An officer who has chosen
// no language gets that default, so the terminal's language must be neither shown nor saved as the officer's.
func (s *session) useServerLanguage(ctx context.Context) (err error) {
	s.engine, err = s.app.newEngine(ctx, s.store, nil, s.app.ServerLang)
	if err != nil {
		return err
	}
	s.Client = s.engine.Operator().InLanguage(s.app.Lang)
	return nil
}

// parseTopics splits a list of notification topics, such as "digest,reminder", at commas and spaces. It does not
// validate the topics.
func parseTopics(typed string) (topics []view.Topic) {
	for topic := range strings.FieldsSeq(strings.ReplaceAll(typed, ",", " ")) {
		topics = append(topics, view.Topic(topic))
	}
	return topics
}
