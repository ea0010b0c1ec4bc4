// Takes the pictures of the map in docs/images. It uses the Chromium that CHROMIUM names, or the first in
// PATH.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startChromium } from '../../tests/harness/map/chromium.ts';
import { root } from '../root.ts';
import { mapPages } from './map-pictures.ts';

const images = join(root, 'docs', 'images');
mkdirSync(images, { recursive: true });

const pages = mapPages();
const browser = await startChromium();

async function take(
  name: string,
  html: string,
  {
    width,
    height,
    colorScheme,
    fits,
  }: { width: number; height: number; colorScheme: 'light' | 'dark'; fits: boolean },
) {
  const page = await browser.newPage({ viewport: { width, height }, colorScheme, deviceScaleFactor: 1.5 });
  const file = join(images, `${name}.html`);
  writeFileSync(file, html);
  await page.goto(pathToFileURL(file).href);
  await page.screenshot({
    path: join(images, `${name}${fits ? '' : `-${colorScheme}`}.png`),
    ...(fits ? { clip: await page.evaluate('document.body.getBoundingClientRect().toJSON()') } : {}),
  });
  await page.close();
}

await take('map-terminal', pages.terminal, { width: 1400, height: 1400, colorScheme: 'light', fits: true });
for (const colorScheme of ['light', 'dark'] as const) {
  await take('map-page', pages.page, { width: 1280, height: 1000, colorScheme, fits: false });
}
await browser.close();
