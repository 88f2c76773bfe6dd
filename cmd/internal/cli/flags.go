package cli

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/motcua/motcua/engine/i18n"
)

// Flags declares the flags of a command, with translated descriptions. Its methods take a flag in the form that the
// help shows, such as "--out FILE". The current value of the flag's variable becomes the default. An invalid
// declaration panics.
type Flags struct {
	app     *App
	verb    *cobra.Command
	set     *pflag.FlagSet
	heading string // set by Under
}

// Flags returns a [Flags] for declaring the flags of the command c.
func (a *App) Flags(c *cobra.Command) Flags { return Flags{app: a, verb: c, set: c.Flags()} }

// Under returns a copy of f whose flags appear under the given heading in the help text, after the flags that have no
// heading. As a side effect, all of the command's flags are then listed in order of declaration, instead of
// alphabetically.
func (f Flags) Under(heading i18n.Msg) Flags {
	f.set.SortFlags = false
	f.heading = f.app.Tr(heading)
	return f
}

// headingAnnotation is the key of the flag annotation that holds the heading set by [Flags.Under].
const headingAnnotation = "heading"

// FlagGroup holds the flags that a command's help lists under one heading.
type FlagGroup struct {
	Heading string // "" for the flags that were declared without one
	Flags   []*pflag.Flag
}

// GroupFlags groups the flags of a set by the heading under which the help lists them; see [Flags.Under]. The flags
// without a heading come first.
func GroupFlags(set *pflag.FlagSet) []FlagGroup {
	groups := []FlagGroup{{}}
	set.VisitAll(func(flag *pflag.Flag) {
		heading := strings.Join(flag.Annotations[headingAnnotation], "")
		i := slices.IndexFunc(groups, func(group FlagGroup) bool { return group.Heading == heading })
		if i < 0 {
			i = len(groups)
			groups = append(groups, FlagGroup{Heading: heading})
		}
		groups[i].Flags = append(groups[i].Flags, flag)
	})
	return slices.DeleteFunc(groups, func(group FlagGroup) bool { return len(group.Flags) == 0 })
}

// placeholderAnnotation is the key of the flag annotation that [Placeholder] reads.
const placeholderAnnotation = "placeholder"

// Add declares a flag, given in the form that the help shows, such as "--out FILE". Its description is msg, formatted
// with args.
//
// value is normally a pointer to the flag's variable. Some types are special:
//
//   - A *[]string collects every occurrence of the flag. If declared with a comma, as in "--only A,B", the flag also
//     splits its values at commas and spaces.
//   - A **string leaves the variable nil unless the flag is given.
//   - A func(string) error is called for each occurrence.
func (f Flags) Add(value any, flag string, msg i18n.Msg, args ...any) *pflag.Flag {
	name, placeholder, _ := strings.Cut(strings.TrimPrefix(flag, "--"), " ")
	usage := f.app.Tr(msg, args...)

	switch target := value.(type) {
	case *bool:
		f.set.BoolVar(target, name, *target, usage)
	case *string:
		f.set.StringVar(target, name, *target, usage)
	case *int:
		f.set.IntVar(target, name, *target, usage)
	case *int64:
		f.set.Int64Var(target, name, *target, usage)
	case *uint64:
		f.set.Uint64Var(target, name, *target, usage)
	case *time.Duration:
		f.set.DurationVar(target, name, *target, usage)
	case *[]string:
		f.set.StringArrayVar(target, name, *target, usage)
		if strings.Contains(placeholder, ",") {
			added := f.set.Lookup(name)
			added.Value = listValue{added.Value}
		}
	case *map[string]string:
		f.set.StringToStringVar(target, name, *target, usage)
	case **string:
		f.set.Func(name, usage, func(typed string) error {
			*target = &typed
			return nil
		})
	case func(string) error:
		f.set.Func(name, usage, target)
	default:
		panic(fmt.Sprintf("%s: no flag of type %T", flag, value))
	}

	must(f.set.SetAnnotation(name, placeholderAnnotation, []string{placeholder}))
	must(f.set.SetAnnotation(name, headingAnnotation, []string{f.heading}))
	return f.set.Lookup(name)
}

// Placeholder returns the name of a flag's value, such as "FILE", or "" if the flag takes none.
func Placeholder(f *pflag.Flag) string { return strings.Join(f.Annotations[placeholderAnnotation], "") }

// Require is like [Flags.Add], but the command fails if the flag is not given.
func (f Flags) Require(value any, flag string, msg i18n.Msg, args ...any) {
	must(f.verb.MarkFlagRequired(f.Add(value, flag, msg, args...).Name))
}

// Choice declares a flag that accepts only the words listed in its declaration, as in "--format xes|ocel", or its
// default value. The words are also offered for shell completion.
func (f Flags) Choice(value *string, flag string, msg i18n.Msg, args ...any) {
	name, list, _ := strings.Cut(flag, " ")
	words := strings.Split(list, "|")

	added := f.Add(value, flag, msg, args...)
	added.Value = checkedValue{added.Value, func() error {
		if *value == added.DefValue || slices.Contains(words, *value) {
			return nil
		}
		last := len(words) - 1
		return BadInput("%s must be %s or %s, not %q", name, strings.Join(words[:last], ", "), words[last], *value)
	}}

	Complete(f.verb, added.Name, words...)
}

// Unlimited is the value to pass to [Flags.Range] for a flag with no upper bound.
const Unlimited = math.MaxInt

// Range declares an integer flag that accepts only values within the given bounds, inclusive. A default below the lower
// bound means "not given", and is not shown in the help.
func (f Flags) Range(value *int, least, most int, flag string, msg i18n.Msg, args ...any) {
	added := f.Add(value, flag, msg, args...)
	if *value < least {
		added.DefValue = ""
	}

	added.Value = checkedValue{added.Value, func() error {
		switch {
		case least <= *value && *value <= most:
			return nil
		case most == Unlimited:
			return BadInput("--%s must be at least %d", added.Name, least)
		}
		return BadInput("--%s must be between %d and %d", added.Name, least, most)
	}}
}

// listValue wraps a repeatable flag so that one occurrence can give several items, separated by commas or spaces.
type listValue struct{ pflag.Value }

func (v listValue) Set(s string) error {
	for item := range strings.FieldsSeq(strings.ReplaceAll(s, ",", " ")) {
		if err := v.Value.Set(item); err != nil {
			return err
		}
	}
	return nil
}

// checkedValue wraps a flag's value, and runs a validation function each time that the flag is set.
type checkedValue struct {
	pflag.Value
	check func() error
}

func (v checkedValue) Set(s string) error {
	if err := v.Value.Set(s); err != nil {
		return err
	}
	return v.check()
}

// Complete registers the values of a flag for shell completion.
func Complete[T ~string](c *cobra.Command, flag string, values ...T) {
	var words []string
	for _, v := range values {
		words = append(words, string(v))
	}
	must(c.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)))
}

// MissingFlag returns the usage error for a required flag that was not given.
func MissingFlag(flag string) error { return BadInput("%s is missing", flag) }

// must panics if err is not nil. It is for errors that can only come from a programming mistake in a flag's
// declaration.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
