package web

func (r *request) dismissReminder() error { return r.afterAction(r.visit.DismissReminder(r.Context())) }
