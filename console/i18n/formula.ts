import { computed } from '@preact/signals';
import { explainMistake, MAX_FORMULA_LENGTH } from '../../core/detection/formula/mistakes.ts';
import type { FormulaMistake, MistakeCode } from '../../core/detection/formula/mistakes.ts';
import { plural } from './plural.ts';
import { language } from './texts.ts';

const en = {
  inputs: 'Inputs, all from the same device',
  input: (name: string) => `Input ${name}`,
  addInput: 'Add an input',
  maxInputs: (count: number) => `A formula has at most ${count} inputs.`,
  remove: (name: string) => `Remove the input ${name}`,
  name: 'Name',
  metric: 'Metric',
  maxAge: 'Max. age',
  maxAgeHint:
    'Set a maximum age, such as 15 min, for each sensor that reports regularly. Without one, a dead sensor’s last value still counts.',
  notSent: (metric: string) => `No matching device has sent ${metric} yet. Choose the metric that yours send.`,
  assumedUnit: (metric: string, unit: string) =>
    `${metric} is sent without a unit, so it cannot be converted. Its values are taken to be in ${unit}; if they are not, change the formula.`,
  nameProblems: {
    invalid: 'Start with a letter, and use only letters, digits and _. Words such as and, true and pi are reserved.',
    taken: 'Another input has this name.',
  },
  keepsName: (name: string) => `This input is still called ${name}.`,
  formula: 'Formula',
  noInputs: 'Add an input first.',
  explainMistake,
  help: 'Operators and functions',
  operators: [
    ['Arithmetic', '+ - * / % ( ) pi'],
    ['Compare', '< <= > >= == !='],
    ['And, or, not', '&& || !'],
    ['If, then, else', 'a > 5 ? 10 : 0'],
  ],
  functions: 'Functions',
  helpNotes:
    'True is 1 and false is 0. Angles are in radians. The remainder x % y has the sign of x, and mod(x, y) that of y, as in a spreadsheet. An unknown result neither raises nor clears an alert.',
  currentResult: 'Current result for',
  chooseDevice: 'Choose a device to see its result.',
  fixFormula: 'Correct the formula to see its result.',
  results: { true: 'true', false: 'false', unknown: 'unknown' },
  notANumber: 'because the result is not a number, as after a division by zero',
  statuses: {
    missing: 'this device has sent no value',
    text: 'a text, which a formula cannot use',
    expired: 'older than its maximum age',
    wrongUnit: (stored: string, wanted: string) => `wrong unit: ${stored} cannot be converted to ${wanted}`,
  },
  alertWhile: (isTrue: boolean): string => `Alert while the formula is ${isTrue ? 'true' : 'false'}`,
  unitLabel: 'Unit of the result (optional)',
  unitLabelHint: 'Only a label: nothing is converted.',
  matches: (count: number) =>
    `${count} ${plural(count, 'device has', 'devices have')} sent at least one of the inputs.`,
  noneSending: (): string => 'No matching device has sent any of the inputs yet.',
  alreadyMet: (count: number) =>
    `${count} ${plural(count, 'device already meets', 'devices already meet')} the condition`,
  unknownFor: (count: number) =>
    `The result is unknown for ${count} ${plural(count, 'device', 'devices')}. An unknown result raises no alert.`,
  describe: (formula: string, state: string) => `${formula} is ${state}`,
};

const MISTAKES_ES: Readonly<Record<MistakeCode, (mistake: FormulaMistake) => string>> = {
  'too-long': () =>
    `una fórmula tiene como máximo ${MAX_FORMULA_LENGTH} caracteres; acorte los nombres de las entradas`,
  'no-input': ({ fix }) => `la fórmula no usa ninguna entrada; use al menos una de estas: ${fix}`,
  misspelt: ({ text, fix }) => `${text} no se reconoce aquí; escriba ${fix}`,
  'not-allowed': ({ text }) => `${text} no significa nada en una fórmula; quítelo`,
  'unknown-input': ({ text, fix }) => `${text} no es una entrada; añádala a las entradas, o use una de estas: ${fix}`,
  'unknown-function': ({ text, fix }) => `${text} no es una función; use una de estas: ${fix}`,
  'wrong-arguments': ({ text, fix }) => `${text} tiene un número incorrecto de valores; escriba ${fix}`,
  'bad-number': ({ text }) =>
    `${text} no es un número; escriba uno como 2.5, sin unidad ni %, y * para multiplicar (la décima parte de x es x * 0.1)`,
  'stray-comma': () => 'la coma solo separa los valores de una función; escriba los números como en 1.5 o 1000',
  'missing-value': () => 'falta un valor; escriba una entrada o un número',
  'missing-operator': () => 'falta un operador; escriba uno como + o *, o una coma dentro de una función',
  'missing-else': () => 'la elección está incompleta; escriba condición ? valor si se cumple : valor si no',
  unclosed: () => 'este paréntesis no se cierra; añada )',
  unopened: () => 'este paréntesis no se ha abierto; quítelo, o añada (',
  'chained-comparison': ({ text }) =>
    `${text} compara el resultado de una condición; una las dos comparaciones con &&, como en 1 < t && t < 8`,
  'not-a-condition': ({ text }) => `${text} necesita una condición, pero tiene un número; compárelo, como en t > 5`,
};

const es: typeof en = {
  inputs: 'Entradas, todas del mismo dispositivo',
  input: (name) => `Entrada ${name}`,
  addInput: 'Añadir una entrada',
  maxInputs: (count) => `Una fórmula tiene como máximo ${count} entradas.`,
  remove: (name) => `Quitar la entrada ${name}`,
  name: 'Nombre',
  metric: 'Métrica',
  maxAge: 'Vigencia',
  maxAgeHint:
    'Indique una vigencia, como 15 min, para cada sensor que informe con regularidad. Sin ella, el último valor de un sensor averiado sigue contando.',
  notSent: (metric) =>
    `Ningún dispositivo seleccionado ha enviado aún ${metric}. Elija la métrica que envían los suyos.`,
  assumedUnit: (metric, unit) =>
    `${metric} se envía sin unidad, así que no se puede convertir. Sus valores se toman en ${unit}; si no lo están, cambie la fórmula.`,
  nameProblems: {
    invalid: 'Empiece con una letra y use solo letras, dígitos y _. Palabras como and, true y pi están reservadas.',
    taken: 'Otra entrada tiene este nombre.',
  },
  keepsName: (name) => `Esta entrada sigue llamándose ${name}.`,
  formula: 'Fórmula',
  noInputs: 'Añada primero una entrada.',
  explainMistake: (mistake) => `en el carácter ${mistake.index + 1}, ${MISTAKES_ES[mistake.code](mistake)}`,
  help: 'Operadores y funciones',
  operators: [
    ['Aritmética', '+ - * / % ( ) pi'],
    ['Comparar', '< <= > >= == !='],
    ['Y, o, no', '&& || !'],
    ['Si, entonces, si no', 'a > 5 ? 10 : 0'],
  ],
  functions: 'Funciones',
  helpNotes:
    'Verdadero es 1 y falso es 0. Los ángulos van en radianes. El resto x % y tiene el signo de x, y mod(x, y) el de y, como en una hoja de cálculo. Un resultado desconocido no genera ni resuelve alertas.',
  currentResult: 'Resultado actual de',
  chooseDevice: 'Elija un dispositivo para ver su resultado.',
  fixFormula: 'Corrija la fórmula para ver su resultado.',
  results: { true: 'verdadero', false: 'falso', unknown: 'desconocido' },
  notANumber: 'porque el resultado no es un número, como tras una división por cero',
  statuses: {
    missing: 'este dispositivo no ha enviado ningún valor',
    text: 'un texto, que una fórmula no puede usar',
    expired: 'más antiguo que su vigencia',
    wrongUnit: (stored, wanted) => `unidad incorrecta: ${stored} no se puede convertir a ${wanted}`,
  },
  alertWhile: (isTrue) => `Avisar mientras la fórmula sea ${isTrue ? 'verdadera' : 'falsa'}`,
  unitLabel: 'Unidad del resultado (opcional)',
  unitLabelHint: 'Es solo una etiqueta: no se convierte nada.',
  matches: (count) =>
    `${count} ${plural(count, 'dispositivo ha', 'dispositivos han')} enviado al menos una de las entradas.`,
  noneSending: () => 'Ningún dispositivo seleccionado ha enviado aún ninguna de las entradas.',
  alreadyMet: (count) => `${count} ${plural(count, 'dispositivo ya cumple', 'dispositivos ya cumplen')} la condición`,
  unknownFor: (count) =>
    `El resultado es desconocido en ${count} ${plural(count, 'dispositivo', 'dispositivos')}. Un resultado desconocido no genera alertas.`,
  describe: (formula, state) => `${formula} da un resultado ${state}`,
};

export const formulaTexts = computed(() => ({ en, es })[language.value]);
