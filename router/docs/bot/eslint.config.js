import js from '@eslint/js'
import typescript from 'typescript-eslint'

/** @type {import('eslint').Linter.Config[]} */
export default [{ ignores: ['dist'] }, js.configs.recommended, ...typescript.configs.recommended]
