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

// Flags declares the flags of a command. Each method takes a flag as the help shows it, such as "--out FILE", and its
// description in both languages. The variable's current value is the default. A mistake in a declaration panics.
type Flags struct {
	app     *App
	verb    *cobra.Command
	set     *pflag.FlagSet
	heading string // set by Under
}

// Flags returns the flags of c.
func (a *App) Flags(c *cobra.Command) Flags { return Flags{app: a, verb: c, set: c.Flags()} }

// Under returns a copy of f whose flags the help lists under a heading, after the flags that have none. The help of a
// command with headings lists its flags in the order of their declaration instead of alphabetically.
func (f Flags) Under(heading i18n.Msg) Flags {
	f.set.SortFlags = false
	f.heading = f.app.Tr(heading)
	return f
}

// headingAnnotation holds the heading under which the help lists a flag.
const headingAnnotation = "heading"

// FlagGroup is a part of a command's help: the flags under one heading.
type FlagGroup struct {
	Heading string // "" for the flags that were declared without one
	Flags   []*pflag.Flag
}

// GroupFlags returns the visible flags of a set by heading. The flags without a heading come first.
func GroupFlags(set *pflag.FlagSet) []FlagGroup {
	groups := []FlagGroup{{}}
	set.VisitAll(func(flag *pflag.Flag) {
		if flag.Hidden {
			return
		}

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

// placeholderAnnotation holds the name of a flag's value, for the help.
const placeholderAnnotation = "placeholder"

// Add declares a flag. The value is a pointer to its variable, or a function that parses each occurrence. A slice
// collects all occurrences, each a list if the help shows commas. A variable that is itself a *string, passed as a
// **string, stays nil unless the flag is given.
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

// Require declares a flag that must be given.
func (f Flags) Require(value any, flag string, msg i18n.Msg, args ...any) {
	must(f.verb.MarkFlagRequired(f.Add(value, flag, msg, args...).Name))
}

// Choice declares a flag that takes only its default or the words that it lists, as in "--format xes|ocel".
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

// Unlimited is the upper bound of a range that has none.
const Unlimited = math.MaxInt

// Range declares a flag that takes a number from least to most.
func (f Flags) Range(value *int, least, most int, flag string, msg i18n.Msg, args ...any) {
	added := f.Add(value, flag, msg, args...)
	if *value < least {
		added.DefValue = "" // the value means "not given", which the help must not offer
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

// listValue is the value of a flag that takes several items at once, with commas or spaces between them.
type listValue struct{ pflag.Value }

func (v listValue) Set(s string) error {
	for item := range strings.FieldsSeq(strings.ReplaceAll(s, ",", " ")) {
		if err := v.Value.Set(item); err != nil {
			return err
		}
	}
	return nil
}

// checkedValue is the value of a flag that is checked each time it is set.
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

// MissingFlag refuses a command line that lacks a flag.
func MissingFlag(flag string) error { return BadInput("%s is missing", flag) }

// must panics at an error that only a mistake in a declaration can cause.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
