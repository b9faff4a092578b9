// Package hylafax lets a HylaFAX server send and receive through the cluster.
//
// HylaFAX's scheduler, faxq, runs "faxmesh hylafax send" in place of faxsend. That command only
// hands the job to the service "faxmesh hylafax run" and waits. The service submits the fax, and
// keeps it and the job file in step until both have ended. It acts on the job file and never on a
// signal, because faxrm and a shutdown both send SIGTERM. Any of the processes may be killed at any time.
package hylafax
