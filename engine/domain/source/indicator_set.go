package source

import (
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/i18n"
)

// IndicatorSet parses a YAML file of indicators, the rules that detect problems in cases and compute statistics. Most
// programs should call report.ReadIndicatorSet instead.
//
// The file name is used only in error messages. If the file is invalid, the error is an *[Error] that lists the
// problems.
//
// check validates the parsed data, for example each detector's parameters. Outside this module, write its type as
// func(finding.IndicatorSetData) []finding.Diagnostic.
//
// A file looks like this:
//
//	language: 1
//	framework: standard               # the indicator set's name
//	edition: "2026-12"                # the version of the data
//	title: Vietnamese | English
//	source: [where the data comes from]
//	manifestations:                   # kinds of conduct that an authority has named
//	  W16: {title: Đùn đẩy ngang | Pushing across, measured: fully, official: false, source: [...]}
//	indicators:
//	  ping-pong:
//	    title: Trả qua trả lại | Thrown back and forth
//	    detector: rallies             # the pattern to detect; "with" gives its parameters
//	    with: {level: unit, returns: 2, worked: 3}
//	    says: "{units}: {count} lần | {units}: {count} times"
//	    severity: serious             # serious, warning, note
//	    measures: [W16]
//	  on-time:
//	    title: Đúng hạn | On time
//	    reading: on-time              # the statistic to compute, instead of a detector
//	    with: {among: settled}
//	    says: Trong số đã giải quyết | Of those resolved
func IndicatorSet(
	file string, b []byte, check func(indicator.Data) []indicator.Diagnostic,
) (d indicator.Data, err error) {
	r, _ := decodeFile(file, b, indicatorSetKeys(&d))
	if err := r.diagnostics.sorted().Err(); err != nil {
		return d, err
	}

	for _, found := range check(d) {
		message := found.Text
		if meant := nearest(found.Name, found.Known); meant != "" {
			message = i18n.T("%s (%s)", message, hintDidYouMean(meant))
		}
		r.addError("C04", found.Path).Message = message
	}
	return d, r.diagnostics.sorted().Err()
}

func indicatorSetKeys(d *indicator.Data) mapping {
	return mapping{
		required("language", language),
		required("framework", id(&d.Name)),
		required("edition", str(&d.Edition)),
		required("title", text(&d.Title)),
		key("source", strs(&d.Source)),
		key("manifestations", entries(&d.Manifestations, manifestationKeys)),
		required("indicators", entries(&d.Indicators, indicatorKeys)),
	}
}

func manifestationKeys(m *indicator.Manifestation, name string) mapping {
	m.ID = name
	return mapping{
		required("title", text(&m.Title)),
		required("measured", word(&m.Measured)),
		key("official", boolean(&m.Official)),
		key("source", strs(&m.Source)),
	}
}

func indicatorKeys(x *indicator.Indicator, name string) mapping {
	x.ID = name
	return mapping{
		required("title", text(&x.Title)),
		key("detector", word(&x.Detector)),
		key("reading", word(&x.Reading)),
		key("with", entries(&x.Parameters, parameter)),
		required("says", text(&x.Message)),
		key("severity", word(&x.Severity)),
		key("weight", positiveInt(&x.Weight)),
		key("measures", words(&x.Measures)),
		key("source", strs(&x.Source)),
	}
}

// parameter returns a decoder that stores one parameter of an indicator in p. The YAML value must be an integer or a
// string. It is stored as text, and interpreted later.
func parameter(p *indicator.Parameter, name string) decoder {
	p.Name = name
	return decodeFunc(func(r *reader, n *node, path string) {
		if n.kind == intNode || n.kind == textNode {
			p.Value = n.text
		} else {
			r.expected(n, path, wantString)
		}
	})
}
