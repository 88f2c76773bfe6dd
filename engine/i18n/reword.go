package i18n

// formatted is a message with its arguments.
type formatted struct {
	msg  Msg
	args []any
}

// Rewordable is like [T], but the Text keeps its arguments, so that [Text.Reword] can replace them later. For example,
// a web page can show a unit's title where the command line shows its id. Compare the result with [Text.Equal], not
// with ==.
func Rewordable(m Msg, args ...any) Text {
	t := T(m, args...)
	t.source = &formatted{msg: m, args: args}
	return t
}

// Reword formats the message of t again, after passing each argument through the given function. An argument that is
// itself a Text is reworded recursively instead. If t was not created by [Rewordable], it is returned unchanged.
func (t Text) Reword(replace func(arg any) any) Text {
	if t.source == nil {
		return t
	}

	args := make([]any, len(t.source.args))
	for i, arg := range t.source.args {
		if inner, isText := arg.(Text); isText {
			args[i] = inner.Reword(replace)
		} else {
			args[i] = replace(arg)
		}
	}
	return T(t.source.msg, args...)
}
