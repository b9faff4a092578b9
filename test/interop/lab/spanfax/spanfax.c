/*
 * spanfax is a fax machine made of libspandsp, for tests and benchmarks.
 *
 *   spanfax t38|g711 send|receive FILE VERSION ECM BPS
 *
 * runs one call in ticks of 20 ms. In each tick it reads packets from standard input and
 * then writes packets to standard output. A packet has a 16-bit big-endian length, and a
 * length of 0 ends the tick. Packets are UDPTL datagrams without error recovery, or A-law
 * samples. The program exits when the call or the input ends, with the T.30 result on
 * standard error and status 0 only if the fax succeeded. BPS is 4800, 9600 or 14400, and
 * selects the modems that the machine offers.
 *
 *   spanfax switch send|receive FILE VERSION ECM BPS
 *
 * is like g711, logs the V.21 frames on standard error, and takes packets of one byte as
 * commands: L reports 20 ms of lost audio, G puts the running machine behind a T.38
 * gateway, and T replaces it with a T.38 terminal. It writes the packet D at each DCS.
 *
 *   spanfax pair FROM TO CALLS
 *
 * runs T.38 calls with ECM between two terminals in memory, and prints the seconds of line
 * time and of processor time.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <spandsp.h>

enum { TICK = 160, MAX_PACKET = 2048, RUNNING = -1 };

struct station {
	t38_terminal_state_t *terminal;
	t38_gateway_state_t *gateway;
	int ticks;
	struct station *peer; /* in memory; NULL: standard output */
	uint16_t seq;
	int result;
};

static int modems = T30_SUPPORT_V27TER | T30_SUPPORT_V29 | T30_SUPPORT_V17;

static void put(const uint8_t *packet, int size)
{
	putchar(size >> 8);
	putchar(size & 0xFF);
	fwrite(packet, 1, size, stdout);
}

/* get reads a packet and returns its size: 0 at the end of a tick, -1 at the end of input. */
static int get(uint8_t *packet)
{
	int high = getchar(), low = getchar();
	if (low == EOF)
		return -1;
	size_t size = high << 8 | low;
	return size <= MAX_PACKET && fread(packet, 1, size, stdin) == size ? (int)size : -1;
}

static int send_ifp(t38_core_state_t *core, void *user, const uint8_t *ifp, int size, int count)
{
	(void)core;
	struct station *s = user;
	uint16_t seq = s->seq++;
	if (s->peer) {
		t38_core_rx_ifp_packet(t38_terminal_get_t38_core_state(s->peer->terminal), ifp, size, seq);
		return 0;
	}
	uint8_t datagram[MAX_PACKET] = {seq >> 8, seq & 0xFF};
	int n = 2;
	if (size >= 0x80)
		datagram[n++] = 0x80 | size >> 8;
	datagram[n++] = size & 0xFF;
	memcpy(datagram + n, ifp, size);
	while (count-- > 0)
		put(datagram, n + size + 2);
	return 0;
}

static void receive_udptl(struct station *s, const uint8_t *datagram)
{
	int n = 3, size = datagram[2];
	if (size >= 0x80)
		size = (size & 0x3F) << 8 | datagram[n++];
	t38_core_state_t *core = s->gateway ? t38_gateway_get_t38_core_state(s->gateway) : t38_terminal_get_t38_core_state(s->terminal);
	t38_core_rx_ifp_packet(core, datagram + n, size, datagram[0] << 8 | datagram[1]);
}

static void finished(t30_state_t *t30, void *user, int result)
{
	(void)t30;
	((struct station *)user)->result = result;
}

static void configure(struct station *s, t30_state_t *t30, int sending, const char *file, int ecm)
{
	s->result = RUNNING;
	t30_set_tx_ident(t30, "spanfax");
	t30_set_ecm_capability(t30, ecm);
	t30_set_supported_modems(t30, modems);
	t30_set_supported_compressions(t30, T30_SUPPORT_T4_1D_COMPRESSION | T30_SUPPORT_T4_2D_COMPRESSION | T30_SUPPORT_T6_COMPRESSION);
	t30_set_phase_e_handler(t30, finished, s);
	if (sending)
		t30_set_tx_file(t30, file, -1, -1);
	else
		t30_set_rx_file(t30, file, -1);
}

static void open_terminal(struct station *s, int sending, const char *file, int version, int ecm)
{
	s->terminal = t38_terminal_init(NULL, sending, send_ifp, s);
	t38_set_t38_version(t38_terminal_get_t38_core_state(s->terminal), version);
	configure(s, t38_terminal_get_t30_state(s->terminal), sending, file, ecm);
}

static int pair(const char *from, const char *to, int calls)
{
	long ticks = 0;
	clock_t start = clock();
	while (calls-- > 0) {
		struct station a = {0}, b = {.peer = &a};
		a.peer = &b;
		open_terminal(&a, 1, from, 0, 1);
		open_terminal(&b, 0, to, 0, 1);
		for (; a.result == RUNNING || b.result == RUNNING; ticks++) {
			t38_terminal_send_timeout(a.terminal, TICK);
			t38_terminal_send_timeout(b.terminal, TICK);
		}
		if (a.result != T30_ERR_OK || b.result != T30_ERR_OK) {
			fprintf(stderr, "%s; %s\n", t30_completion_code_to_str(a.result), t30_completion_code_to_str(b.result));
			return 1;
		}
		t38_terminal_free(a.terminal);
		t38_terminal_free(b.terminal);
	}
	printf("%f %f\n", ticks * 0.02, (double)(clock() - start) / CLOCKS_PER_SEC);
	return 0;
}

static void receive_audio(fax_state_t *fax, const uint8_t *alaw, int size)
{
	int16_t samples[MAX_PACKET];
	for (int i = 0; i < size; i++)
		samples[i] = alaw_to_linear(alaw[i]);
	fax_rx(fax, samples, size);
}

static void send_audio(fax_state_t *fax)
{
	int16_t samples[TICK] = {0};
	uint8_t alaw[TICK];
	fax_tx(fax, samples, TICK);
	for (int i = 0; i < TICK; i++)
		alaw[i] = linear_to_alaw(samples[i]);
	put(alaw, TICK);
}

static void log_frame(t30_state_t *t30, void *user, int received, const uint8_t *frame, int size)
{
	(void)t30;
	if (size < 3 || frame[2] == T4_FCD || frame[2] == T4_RCP)
		return;
	fprintf(stderr, "%.2f %c %s, ", ((struct station *)user)->ticks * 0.02, received ? '<' : '>', t30_frametype(frame[2]));
	if ((frame[2] & 0xFE) == T30_DCS)
		put((const uint8_t *)"D", 1);
}

static void open_gateway(struct station *s, int version)
{
	s->gateway = t38_gateway_init(NULL, send_ifp, s);
	t38_set_t38_version(t38_gateway_get_t38_core_state(s->gateway), version);
	t38_gateway_set_transmit_on_idle(s->gateway, 1);
	t38_gateway_set_ecm_capability(s->gateway, 1);
	t38_gateway_set_supported_modems(s->gateway, modems);
}

/* relay runs the analogue line between a gateway and its machine for one tick. */
static void relay(t38_gateway_state_t *gateway, fax_state_t *fax)
{
	int16_t in[TICK] = {0}, out[TICK] = {0};
	t38_gateway_tx(gateway, in, TICK);
	fax_rx(fax, in, TICK);
	fax_tx(fax, out, TICK);
	t38_gateway_rx(gateway, out, TICK);
}

int main(int argc, char **argv)
{
	if (argc == 5 && strcmp(argv[1], "pair") == 0)
		return pair(argv[2], argv[3], atoi(argv[4]));
	if (argc != 7) {
		fputs("usage: spanfax t38|g711|switch send|receive FILE VERSION ECM BPS\n       spanfax pair FROM TO CALLS\n", stderr);
		return 2;
	}
	struct station s = {0};
	fax_state_t *fax = NULL;
	int sending = strcmp(argv[2], "send") == 0, ecm = atoi(argv[5]), bps = atoi(argv[6]);
	modems &= ~((bps < 14400 ? T30_SUPPORT_V17 : 0) | (bps < 9600 ? T30_SUPPORT_V29 : 0));
	if (strcmp(argv[1], "t38") == 0) {
		open_terminal(&s, sending, argv[3], atoi(argv[4]), ecm);
	} else {
		fax = fax_init(NULL, sending);
		fax_set_transmit_on_idle(fax, 1);
		configure(&s, fax_get_t30_state(fax), sending, argv[3], ecm);
	}
	int switches = strcmp(argv[1], "switch") == 0;
	if (switches)
		t30_set_real_time_frame_handler(fax_get_t30_state(fax), log_frame, &s);
	uint8_t packet[MAX_PACKET];
	for (int size; s.result == RUNNING && (size = get(packet)) >= 0;) {
		int command = switches && fax && size == 1 ? packet[0] : 0;
		if (command == 'L') {
			fax_rx_fillin(fax, TICK);
		} else if (command == 'G') {
			open_gateway(&s, atoi(argv[4]));
		} else if (command == 'T') {
			fax = NULL;
			open_terminal(&s, sending, argv[3], atoi(argv[4]), ecm);
			t30_set_real_time_frame_handler(t38_terminal_get_t30_state(s.terminal), log_frame, &s);
		} else if (size > 0 && fax && !s.gateway) {
			receive_audio(fax, packet, size);
		} else if (size > 0) {
			receive_udptl(&s, packet);
		} else {
			s.ticks++;
			if (s.gateway)
				relay(s.gateway, fax);
			else if (fax)
				send_audio(fax);
			else
				t38_terminal_send_timeout(s.terminal, TICK);
			put(packet, 0);
			fflush(stdout);
		}
	}
	t30_state_t *t30 = fax ? fax_get_t30_state(fax) : t38_terminal_get_t30_state(s.terminal);
	t30_terminate(t30);
	t30_release(t30); /* closes the received file */
	fputs(t30_completion_code_to_str(s.result), stderr);
	return s.result != T30_ERR_OK;
}
