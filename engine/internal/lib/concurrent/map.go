package concurrent

// Map is implemented by *sync.Map. A widely used struct holds a Map instead, because Go compiles the generic code
// behind a sync.Map again in every package that can reach one through fields.
type Map interface {
	Load(key any) (value any, ok bool)
	Store(key, value any)
	LoadOrStore(key, value any) (actual any, loaded bool)
	Delete(key any)
	Range(yield func(key, value any) bool)
}
