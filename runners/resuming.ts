// Printed with the adapters of the clients that can resume a call.

/** Repeats a call while its error says that the same call resumes it. */
export async function resuming(
  call: () => Promise<unknown>,
  isResumable: (error: unknown) => unknown,
  attempts = 3,
): Promise<unknown> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await call();
    } catch (error) {
      if (!isResumable(error) || attempt >= attempts) throw error;
    }
  }
}
