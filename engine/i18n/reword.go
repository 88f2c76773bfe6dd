package i18n

// formatted is a message with its arguments.
type formatted struct {
	msg  Msg
	args []any
}

// Rewordable is [T] for a message whose arguments a reader may want to see differently, such as ids that a form shows
// as titles. The text keeps the arguments for [Text.Reword], so compare it with [Text.Equal] and not with ==.
func Rewordable(m Msg, args ...any) Text {
	t := T(m, args...)
	t.source = &formatted{msg: m, args: args}
	return t
}

// Reword formats a text of [Rewordable] again, with each argument passed through replace. An argument that is a Text
// is reworded in its turn. Any other text is returned as it is.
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
