package districts

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/input"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// DistrictFaults returns the faults of the values that a command gives to fields of the type district, by field. Such
// a value must be "other", or a district of the lineage or the province of own, which is the district of the case.
// Package casefile cannot check that, because it reads no other district.
func (svc *Service) DistrictFaults(
	ctx context.Context, own string, machine *procedure.Machine, values input.Input,
) (faults map[string]i18n.Text, err error) {
	for _, field := range machine.Fields {
		value := strings.TrimSpace(values.Text(field.Name))
		// The value is "" if the command gives none for the field. "other" stands for an office outside the province's
		// districts, so there is nothing to look up.
		if field.Type != procedure.District || value == "" || value == procedure.OtherDistrict {
			continue
		}

		isOfProvince, err := svc.sharesProvince(ctx, own, value)
		if err != nil {
			return nil, err
		}
		if isOfProvince {
			continue
		}

		if faults == nil {
			faults = map[string]i18n.Text{}
		}
		// An unknown district has the same fault, which therefore tells nobody what other provinces have.
		faults[field.Name] = i18n.T("choose a district of this province, or «other»")
	}
	return faults, nil
}

// sharesProvince reports whether the district other exists, and is of the lineage or the province of own.
func (svc *Service) sharesProvince(ctx context.Context, own, other string) (bool, error) {
	ownLineage, ownOrg, err := svc.LineageOf(ctx, own)
	if err != nil {
		return false, err
	}

	lineage, org, err := svc.LineageOf(ctx, other)
	if errors.Is(err, errs.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	isOfProvince := org.Province() != "" && org.Province() == ownOrg.Province()
	return lineage == ownLineage || isOfProvince, nil
}

// AddDistrictChoices gives its choices to each field of the type district in the forms of a case of the district own.
func (svc *Service) AddDistrictChoices(
	ctx context.Context, own string, lang i18n.Lang, options []view.Option,
) (err error) {
	var choices []view.Choice // read only if a form needs them
	for _, option := range options {
		for i := range option.Form {
			field := &option.Form[i]
			if field.ValueType != procedure.District {
				continue
			}

			if choices == nil {
				choices, err = svc.districtChoices(ctx, own, lang, func(*register.Metadata) bool { return true })
				if err != nil {
					return err
				}
				choices = append(choices, view.Choice{Value: procedure.OtherDistrict, Title: i18n.T("Somewhere else").In(lang)})
			}
			field.Choices = choices
		}
	}
	return nil
}

// districtChoices returns the lineage of own and the others of its province, if keep accepts them, sorted by title. It
// omits those that do not answer, and those that only oversee others and so handle no cases.
func (svc *Service) districtChoices(
	ctx context.Context, own string, lang i18n.Lang, keep func(*register.Metadata) bool,
) ([]view.Choice, error) {
	lineage, org, err := svc.LineageOf(ctx, own)
	if err != nil {
		return nil, err
	}
	all, err := svc.ReachableMetadata(ctx)
	if err != nil {
		return nil, err
	}

	var choices []view.Choice
	for _, other := range all {
		// Two districts that name no province are not of the same one. Such a district can still choose itself.
		isOfProvince := other.Province != "" && other.Province == org.Province()
		if (other.District == lineage || isOfProvince) && !other.OnlyOversees && keep(other) {
			title := cmp.Or(other.Title.In(lang), other.District)
			choices = append(choices, view.Choice{Value: other.District, Title: title})
		}
	}

	byTitle := func(a, b view.Choice) int { return strings.Compare(i18n.Fold(a.Title), i18n.Fold(b.Title)) }
	slices.SortFunc(choices, byTitle)
	return choices, nil
}

// TransferFault says why a case cannot be transferred to a district, or returns the zero Text.
func (svc *Service) TransferFault(ctx context.Context, file *casefile.Case, to string) (i18n.Text, error) {
	fault := i18n.T("choose another district of this province that runs this procedure")
	isOfProvince, err := svc.sharesProvince(ctx, file.District, to)
	if err != nil {
		return fault, err
	}
	if !isOfProvince {
		return fault, nil
	}

	state, err := svc.Register(ctx, to)
	if err != nil {
		return fault, err
	}
	if !mayReceive(state.Metadata(), file) {
		return fault, nil
	}
	return i18n.Text{}, nil
}

// AddTransferChoices lists in the form of a transfer the districts that may receive the case.
func (svc *Service) AddTransferChoices(
	ctx context.Context, file *casefile.Case, lang i18n.Lang, options []view.Option,
) (err error) {
	isReceiver := func(other *register.Metadata) bool { return mayReceive(other, file) }
	for _, option := range options {
		if field := option.Form.Field(casefile.DistrictName); field != nil {
			field.Choices, err = svc.districtChoices(ctx, file.District, lang, isReceiver)
			return err
		}
	}
	return nil
}

// mayReceive reports whether a case may be transferred to a district of its province.
func mayReceive(other *register.Metadata, file *casefile.Case) bool {
	isOwn := other.District == file.District || slices.Contains(other.Continues, file.District)
	isClosed := other.HasLeft || other.ContinuedBy != ""
	return !isOwn && !isClosed && other.Run(file.Procedure).Version != 0
}
