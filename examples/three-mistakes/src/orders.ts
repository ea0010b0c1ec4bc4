import type { ProducerRecord, Transaction } from 'kafkajs';

export async function send(transaction: Transaction, record: ProducerRecord) {
  try {
    await transaction.send(record);
  } catch {
    await transaction.send(record);
  }
}

export async function rollBack(transaction: Transaction) {
  try {
    await transaction.abort();
  } catch {
    await transaction.abort();
  }
}

export async function finish(transaction: Transaction) {
  try {
    await transaction.commit();
  } catch (error) {
    console.error(error);
  }
}
