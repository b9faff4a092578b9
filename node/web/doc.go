// Package web implements the browser client that every node serves.
//
// It is a front end to the desk, which checks all rights. Lists are links and actions are
// forms, so everything works without JavaScript; static/app.js adds live updates, keyboard
// shortcuts and drag and drop. Pages are rendered with html/template, which escapes user
// input, and a Content-Security-Policy blocks content from other origins.
//
// Signing in creates a cluster-wide session. The cookie holds the session token, which
// every node accepts.
//
// A handler is a method of request, with a row in Server.Handler. Most files hold the handlers of one subject:
//   - Core: server, guard, desk, visits, forms, render, menu, language, events, failover, health.
//   - Shared by forms and lists: idempotency, edit_merge, list_filter, long_list, person_names, sealed_query.
//   - Signing in and one's own account: auth, sign_in, single_sign_on, totp, recent_sign_in, account_link,
//     settings, panel_deputy.
//   - Sending: compose, draft, draft_merge, saved_drafts, handed_drafts, recipients, recipient_list, preview,
//     quality, sheet_choice, confirm, ownership, orders, reschedule, unsend.
//   - Lists of faxes: drawers, list_place, rows, batch, triage, junk, print, status_text, conflicts.
//   - One fax: fax_*, viewer, images, document_cache, downloads, pages, history, answers, forward*, intents, reply*,
//     fill, signature, titles, holders, found, views, retention_hold, filing*, excerpt.
//   - Address books: book*.
//   - People: people*, person, person_form, groups, offboarding, removal, panel_people.
//   - Administration: admin*, overview, setup, join, panel*, setting_*, policy_labels, trunk_cards, dial_plan,
//     routes, routing_rules, cover_pages, deliveries, webhooks, alarm_mail.
//   - Records: activity*, disclosures, reports.
//
// The directories templates, static and messages hold the HTML, the scripts and styles, and the translations.
package web
