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

func officerNotificationsCmd(a *app) *cobra.Command {
	var officer officerFlags
	var topics, language, phone *string
	c := &cobra.Command{
		Use:   "notifications",
		Short: a.Say("Show or change the notifications that an officer receives"),
		Long: a.Say(`Show or change which notifications an officer receives. Officers can also change these settings in the
web pages.

The server sends notifications only if it runs with --smtp or --notification-gateway. An officer's
e-mail address is set in the district file.`),
		Example: "  motcua officer notifications --as an\n  motcua officer notifications --as an --topics digest,reminder --write-in en",
		Args:    cobra.NoArgs,
		RunE: a.withStore(cli.Existing, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &officer.district); err != nil {
				return err
			}
			doc, err := notification.For(s.Client).Settings(ctx, officer.as)
			if topics != nil {
				doc.Topics = nil
				for topic := range strings.FieldsSeq(strings.ReplaceAll(*topics, ",", " ")) {
					doc.Topics = append(doc.Topics, view.Topic(topic))
				}
			}
			if language != nil {
				doc.Language = i18n.Lang(*language)
			}
			if phone != nil {
				doc.Phone = *phone
			}
			if err != nil {
				return err
			}
			if topics != nil || language != nil || phone != nil {
				doc, err = notification.For(s.Client).SetSettings(ctx, doc)
			}
			if err != nil {
				return err
			}
			return a.Print(doc)
		}),
	}
	officer.add(a, c)
	f := a.Flags(c)
	f.Add(&topics, "--topics KIND,...", "Send only these topics: reminder, returned, due, digest, late; \"\" for none")
	f.Add(&language, "--write-in "+cli.LanguageChoices(), "Write notifications in this language")
	f.Add(&phone, "--phone VALUE", "Send to this number by chat or SMS instead of e-mail; \"\" removes it")
	return c
}
