package txn

import (
	"context"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// NamedOfficers returns the value for [decider.Command.Named]: the officers of a district whose names occur in texts,
// the values with which a confidential case is being opened.
func (cs *Cases) NamedOfficers(ctx context.Context, state *configlog.State, texts []string) ([]string, error) {
	staff := state.Timeline.Latest()
	districts := []string{state.District}
	if successor := staff.ContinuedBy(); successor != "" { // its officers work on the former district's cases
		districts = append(districts, successor)
	}

	people := map[string]organisation.Person{}
	for _, district := range districts {
		items, err := kv.Name.Items(ctx, cs.Store, district)
		if err != nil {
			return nil, err
		}
		for _, item := range items {
			name, err := kv.Decode[configlog.Name](item)
			if err != nil {
				return nil, err
			}
			people[item.Name] = name.Person
		}
	}
	return staff.Mentioned(people, texts), nil
}

// passedTexts returns the values and file names that cmd passes to a new child case, and the text that identifies its
// applicant. inherited holds the parent's personal values.
func passedTexts(child *casefile.Case, cmd *decider.Command, inherited []store.PrivateValue) (texts []string) {
	for _, in := range cmd.Inputs {
		texts = append(texts, in.Text, string(record.Find(inherited, in.Commitment)))
	}
	for _, document := range cmd.Documents {
		files, _, _ := record.DecodeFiles(record.Find(inherited, document.Commitment))
		for _, file := range files {
			texts = append(texts, file.Name)
		}
	}
	return append(texts, string(record.Find(inherited, child.Applicant)))
}
